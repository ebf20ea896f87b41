"""The sub-district's side: the API that its district reads, and the method cards it is offered."""
