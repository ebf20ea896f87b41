"""Forms of elections. The fields of a form are the arguments of its action."""
