"""标注地图: the one page on which a community is put on the map, step by step."""
