"""URLs of a community's logo and colours, and of its signs."""

from __future__ import annotations

from django.urls import path

from mulin.apps.press.desk import branding as branding_desk
from mulin.apps.press.desk import home_photo, street_signs
from mulin.apps.press.views import branding

urlpatterns = [
    path("face/motifs.svg", branding.serve_motif_sprite, name="motifs"),
    path("face/<slug:code>/theme.css", branding.serve_community_css, name="theme"),
    path("face/<slug:code>/<slug:name>.svg", branding.serve_logo_svg, name="picture"),
    path("desk/face/", branding_desk.list_community_logos, name="faces"),
    path("desk/face/<slug:code>/", branding_desk.edit_community_logo, name="face"),
    path("desk/face/<slug:code>/photo/", home_photo.edit_home_photo, name="home_photo"),
    path("desk/face/<slug:code>/guide/", branding_desk.download_style_guide, name="guide"),
    path("desk/face/<slug:code>/kit.zip", branding_desk.download_print_shop_kit, name="kit"),
    path("desk/signs/", street_signs.list_street_signs, name="signs"),
    path("desk/signs/new/", street_signs.add_street_sign, name="sign_new"),
    path("desk/signs/<uuid:uuid>/", street_signs.show_street_sign, name="sign"),
    path("desk/signs/<uuid:uuid>/panel/", street_signs.download_sign_panel, name="sign_picture"),
    path("desk/signs/<uuid:uuid>/<slug:what>/", street_signs.serve_sign_action, name="sign_do"),
]
