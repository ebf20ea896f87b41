"""Rounds (上门任务): going down a list of people or doors, asking questions, and acting on the answers."""
