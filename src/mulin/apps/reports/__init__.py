"""Reports drawn from voices and matters: briefs, the monthly report, hot topics, the office's overview."""
