"""The Permissions-Policy header that limits microphone access."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.utils.deprecation import MiddlewareMixin


class MicrophonePolicyMiddleware(MiddlewareMixin):
    """Middleware that lets this site's own pages, but no embedded content, ask for the microphone."""

    def process_response(self, _request: HttpRequest, response: HttpResponse) -> HttpResponse:
        response.headers.setdefault("Permissions-Policy", "microphone=(self)")
        return response
