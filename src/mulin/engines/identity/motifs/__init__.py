"""The logo motifs a community chooses from: original drawings, each made by a small function."""

from __future__ import annotations

from typing import Final

from mulin.engines.identity.motifs import flowers, leaves, town
from mulin.engines.identity.motifs.shape import Motif, Shape, Tone

MOTIFS: Final = {
    motif.code: motif
    for motif in (
        Motif("osmanthus", "桂花", "Osmanthus", flowers.draw_osmanthus),
        Motif("plum", "梅花", "Plum blossom", flowers.draw_plum_blossom),
        Motif("lotus", "荷花", "Lotus", flowers.draw_lotus),
        Motif("sunflower", "葵花", "Sunflower", flowers.draw_sunflower),
        Motif("wisteria", "紫藤", "Wisteria", flowers.draw_wisteria),
        Motif("pomegranate", "石榴", "Pomegranate", flowers.draw_pomegranate),
        Motif("loquat", "枇杷", "Loquat", flowers.draw_loquat),
        Motif("mulberry", "桑叶", "Mulberry", leaves.draw_mulberry),
        Motif("ginkgo", "银杏", "Ginkgo", leaves.draw_ginkgo_leaf),
        Motif("plane", "梧桐", "Plane leaf", leaves.draw_plane_tree_leaf),
        Motif("camphor", "香樟", "Camphor tree", leaves.draw_camphor_tree),
        Motif("willow", "垂柳", "Willow", leaves.draw_willow),
        Motif("elm", "榆钱", "Elm seeds", leaves.draw_elm_seeds),
        Motif("bamboo", "竹子", "Bamboo", leaves.draw_bamboo),
        Motif("tea", "茶芽", "Tea", leaves.draw_tea_sprig),
        Motif("caltrop", "菱角", "Water caltrop", leaves.draw_water_caltrop),
        Motif("wheat", "麦穗", "Wheat", leaves.draw_wheat_ear),
        Motif("bridge", "石桥", "Bridge", town.draw_arched_bridge),
        Motif("roofs", "屋檐", "Roofs", town.draw_roofs),
        Motif("lattice", "花窗", "Garden window", town.draw_garden_window),
        Motif("lantern", "灯笼", "Lantern", town.draw_lantern),
    )
}

__all__ = ["MOTIFS", "Motif", "Shape", "Tone"]
