"""Configuring a cluster from the files of deploy/cluster, and trying one out on this computer."""
