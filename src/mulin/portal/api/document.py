"""The OpenAPI document, built from the endpoint declarations, and the API's page for people."""

from __future__ import annotations

from typing import Any

from django.http import HttpResponse, JsonResponse
from django.shortcuts import render
from django.utils import translation

import mulin
from mulin.apps.voice.views.open311 import openapi
from mulin.core.places.queries import find_subdistrict
from mulin.core.web.pages import Request, declare_page_access
from mulin.portal.api import schemas
from mulin.portal.api.endpoints import REQUESTS_PER_MINUTE, Endpoint, Parameter, add_cors_headers, list_endpoints

Schema = dict[str, Any]
DISTRICT_KEY = {"type": "http", "scheme": "bearer", "description": "A key that the street has issued to its district."}


def _build_parameter_spec(parameter: Parameter) -> Schema:
    spec: Schema = {
        "name": parameter.name,
        "in": parameter.where,
        "description": parameter.about,
        "schema": dict(parameter.schema),
    }
    if parameter.where == "path":
        spec["required"] = True
    return spec


def _build_response_spec(about: str, schema: Any) -> Schema:
    return {"description": about, "content": {"application/json": {"schema": schema}}}


def _build_operation_spec(endpoint: Endpoint) -> Schema:
    responses: Schema = {
        "200": _build_response_spec(str(endpoint.summary), endpoint.schema),
        "304": {"description": "Not changed since the ETag or the date that was sent."},
        "400": _build_response_spec("A parameter is wrong.", schemas.PROBLEM),
        "429": _build_response_spec(f"More than {REQUESTS_PER_MINUTE} questions in a minute.", schemas.PROBLEM),
    }
    can_name_missing_row = any(parameter.name in {"number", "cursor"} for parameter in endpoint.parameters)
    if can_name_missing_row:
        responses["404"] = _build_response_spec("There is none.", schemas.PROBLEM)

    optional_fields: Schema = {}
    if endpoint.scope:
        responses["401"] = _build_response_spec("The key is missing, wrong or revoked.", schemas.PROBLEM)
        optional_fields["security"] = [{"districtKey": []}]
    if endpoint.body is not None:
        optional_fields["requestBody"] = {"required": True, "content": {"application/json": {"schema": endpoint.body}}}

    return {
        **optional_fields,
        "operationId": endpoint.name,
        "tags": ["District" if endpoint.scope else "Read"],
        "summary": str(endpoint.summary),
        "parameters": [_build_parameter_spec(parameter) for parameter in endpoint.parameters],
        "responses": responses,
    }


def build_openapi_document() -> Schema:
    """Return the OpenAPI document of the whole API."""
    paths: Schema = {}
    for endpoint in list_endpoints():
        method = "post" if endpoint.body else "get"
        paths[endpoint.path] = {method: _build_operation_spec(endpoint)}

    paths["/api/v1/matters.csv"] = {
        "get": {
            "operationId": "matters_csv",
            "tags": ["Read"],
            "summary": "Every matter as a table.",
            "responses": {
                "200": {"description": "CSV, UTF-8.", "content": {"text/csv": {"schema": {"type": "string"}}}},
                "304": {"description": "Not changed since the ETag that was sent."},
                "429": _build_response_spec("Too many questions in a minute.", schemas.PROBLEM),
            },
        }
    }
    return {
        "openapi": "3.1.0",
        "info": {
            "title": "Mulin 睦邻",
            "version": mulin.__version__,
            "summary": "What is public in the neighbourhood, for programs.",
            "license": {"name": "AGPL-3.0-or-later", "identifier": "AGPL-3.0-or-later"},
        },
        "servers": [{"url": "/"}],
        "paths": {**paths, **openapi.build_open311_openapi_paths()},
        "components": {"securitySchemes": {"districtKey": DISTRICT_KEY}},
    }


@declare_page_access(everybody=True, program=True)
def serve_openapi_document(request: Request) -> HttpResponse:
    """Return the OpenAPI document as JSON, in English."""
    with translation.override("en"):  # as such documents are read
        document = build_openapi_document()
    return add_cors_headers(JsonResponse(document, json_dumps_params={"ensure_ascii": False}))


@declare_page_access(everybody=True)
def show_api_overview(request: Request) -> HttpResponse:
    """Show the page that describes the public API endpoints."""
    public_endpoints = [endpoint for endpoint in list_endpoints() if not endpoint.scope]
    context = {"endpoints": public_endpoints, "a_minute": REQUESTS_PER_MINUTE, "street": find_subdistrict()}
    return render(request, "portal/api.html", context)
