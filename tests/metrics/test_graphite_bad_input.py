"""Nothing that a client sends makes /graphite fail inside: a 400 names what is wrong."""

from __future__ import annotations

from typing import Any
from urllib.parse import urlencode

import pytest
from django.test import Client
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from calamari_web.graphite.wire import EngineSettings
from tests.fixtures.web.graphite_world import GAPS, USER, _engines, graphite, whisper_store

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

__all__ = ["_engines", "graphite", "whisper_store"]

WRONG: tuple[tuple[str, dict[str, Any]], ...] = (
    ("format", {"format": "exe"}),
    ("format", {"format": "json", "graphType": "pie"}),
    ("graphType", {"graphType": "cube"}),
    ("jsonp", {"format": "json", "jsonp": "alert"}),
    *(("from", {"from": value}) for value in ("", "x", "-1fortnight", "99:99", "now", "٣", "\0")),
    *(
        ("until", {"until": value})
        for value in ("9" * 30, "-9999999999d", "13/45/20", "a" * 10_000)
    ),
    ("now", {"now": "whenever"}),
    ("from", {"from": "0"}),
    ("from", {"from": "-50years"}),
    ("cacheTimeout", {"cacheTimeout": "soon"}),
    ("maxDataPoints", {"maxDataPoints": "0", "format": "json"}),
    *(("xFilesFactor", {"xFilesFactor": value}) for value in ("much", "nan", "inf")),
    *(("width", {"width": value}) for value in ("wide", "-1", "0", "1e3", "9999999")),
    *(("height", {"height": value}) for value in ("0", "0x10")),
    ("width", {"width": "100000", "height": "100000"}),
    ("target", {"target": ["a"] * 51}),
    ("target", {"target": "a" * 20_001}),
    ("target", {"target": "{a,b}" * 11}),
    *(
        ("target", {"target": target, "format": "json"})
        for target in (
            *(
                "sumSeries(",
                ")",
                "sumSeries(a.b",
                "a.b)",
                "a b",
                "'text'",
                "(",
                "\0",
                "a..b",
                "a.",
                "|",
            ),
            *("nosuch(a.b)", "events('*')", f"scale({USER})", f"scale({USER},'x')"),
            *(f"aliasSub({USER},'(','x')", f"movingAverage({USER},'5parsecs')", "scale(1,2)"),
            *(f"summarize({USER},'0s')", f"limit({USER},'many')"),
            *("(" * 500, f"scale({'scale(' * 200}", f"smartSummarize({USER},'1h','nosuch')"),
            *(f"{USER}|nosuch()", f"asPercent({USER},'x')", "template(sumSeries($x),x=nosuch(a))"),
        )
    ),
    ("target", {"target": f"consolidateBy({USER},'mean')", "maxDataPoints": "9", "format": "json"}),
    # 150 times half a day: more points than the tests' small limit
    ("target", {"target": f"timeStack({USER},'1min',0,150)", "from": "-12h", "format": "json"}),
)


@pytest.mark.parametrize(("field", "parameters"), WRONG)
def test_what_is_wrong_has_a_name(
    reader: Client, graphite: EngineSettings, field: str, parameters: dict[str, Any]
) -> None:
    query = {"target": USER, **parameters}
    for reply in (
        reader.get("/render?" + urlencode(query, doseq=True)),
        reader.post(
            "/graphite/render",
            urlencode(query, doseq=True),
            content_type="application/x-www-form-urlencoded",
        ),
    ):
        assert reply.status_code == 400, reply.content[:300]
        problem = reply.json()
        assert (problem["status"], problem["field"]) == (400, field)
        assert problem["code"] in ("invalid", "too_much")
        assert 0 < len(problem["detail"]) < 400
        assert "Traceback" not in problem["detail"]
        assert problem["errors"] == {field: [problem["detail"]]}


DRAWN_BADLY = (
    {"lineWidth": "x"},
    {"fontSize": "-1e400"},
    {"logBase": "0"},
    {"yMin": "5", "yMax": "4"},
    {"margin": "900"},
    {"colorList": "nosuchcolour"},
    {"yUnitSystem": "furlongs"},
)


@pytest.mark.parametrize("parameters", DRAWN_BADLY)
def test_a_graph_that_cannot_be_drawn_is_no_picture_of_an_error(
    reader: Client, graphite: EngineSettings, parameters: dict[str, str]
) -> None:
    reply = reader.get("/render?" + urlencode({"target": USER, **parameters}))
    assert reply.status_code in (200, 400)
    if reply.status_code == 400:
        assert reply.json()["code"] == "invalid"
    else:
        assert reply.content.startswith(b"\x89PNG")


@pytest.mark.parametrize(
    ("url", "field"),
    [
        ("/metrics/find", "query"),
        ("/metrics/find?query=", "query"),
        ("/metrics/find?query=*&format=xml", "format"),
        ("/metrics/find?query=*&from=x", "from"),
        ("/metrics/find?query=*&until=x", "until"),
        ("/metrics/find?query=*&from=now&until=-1d", "query"),
        ("/metrics/find?query=*&wildcards=some", "wildcards"),
        ("/metrics/find?query=*&jsonp=x", "jsonp"),
        ("/metrics/find?query=*&format=nodelist&position=9", "position"),
        ("/metrics/find?query=" + "{a,b}" * 11, "query"),
        ("/metrics/find?query=" + "a" * 7000, None),
        ("/metrics/expand?query=*&leavesOnly=x", "leavesOnly"),
        ("/metrics/expand?query=*&groupByExpr=x", "groupByExpr"),
    ],
)
def test_a_wrong_search_is_400(
    reader: Client, graphite: EngineSettings, url: str, field: str | None
) -> None:
    reply = reader.get(f"/graphite{url}")
    assert reply.status_code == (400 if field else 200)
    assert not field or reply.json()["field"] == field


def test_no_pattern_leads_out_of_the_store(reader: Client, graphite: EngineSettings) -> None:
    for pattern in ("/etc.*", "/etc/*", "../*", "/.*", "%2Fetc.*", "\\/etc.*", "{/etc,/}.*"):
        query = urlencode({"query": pattern})
        assert reader.get(f"/metrics/find?{query}").json() == [], pattern
        assert reader.get(f"/metrics/expand?{query}").json() == {"results": []}, pattern
        reply = reader.get("/render?" + urlencode({"target": pattern, "format": "json"}))
        assert reply.status_code == 400 or reply.json() == [], pattern


def test_a_function_that_is_not_there_is_404(reader: Client, graphite: EngineSettings) -> None:
    reply = reader.get("/graphite/functions/nosuch")
    assert (reply.status_code, reply.json()["code"]) == (404, "not_found")


@pytest.mark.slow
@pytest.mark.blocking
def test_an_endless_computation_is_ended_and_others_go_on(
    reader: Client, graphite: EngineSettings
) -> None:
    # A regular expression that backtracks for ages holds on to its interpreter.
    evil = f"aliasSub(alias({USER},'{'a' * 40}!'),'(a|a)*$','x')"
    reply = reader.get("/render?" + urlencode({"target": evil, "format": "json"}))
    assert (reply.status_code, reply.json()["code"]) == (503, "metrics_too_slow")
    assert reply["Retry-After"]
    assert reader.get("/render?" + urlencode({"target": USER})).status_code == 200


@pytest.mark.slow
@pytest.mark.blocking
def test_a_computation_that_takes_all_memory_is_refused_and_others_go_on(
    reader: Client, graphite: EngineSettings
) -> None:
    many = "timeFunction('x',1)"
    reply = reader.get("/render?" + urlencode({"target": many, "from": "-10y", "format": "json"}))
    assert (reply.status_code, reply.json()["code"]) in (
        (400, "too_much"),
        (503, "metrics_too_slow"),
    )
    assert reader.get("/render?" + urlencode({"target": USER})).status_code == 200


_words = st.sampled_from(
    (
        *(USER, GAPS, "sumSeries", "scale", "alias", "movingAverage", "template", "None", "true"),
        *("'5min'", "3", "-1", "$x", "é", *'(),*{}|=\\"[]. '),
    )
)


@settings(
    max_examples=60, deadline=None, suppress_health_check=[HealthCheck.function_scoped_fixture]
)
@given(words=st.lists(_words, max_size=12), kind=st.sampled_from(["json", "json-array", "csv"]))
def test_no_expression_fails_inside(
    reader: Client, graphite: EngineSettings, words: list[str], kind: str
) -> None:
    query = urlencode({"target": "".join(words), "format": kind, "from": "-1h"})
    reply = reader.get(f"/render?{query}")
    assert reply.status_code in (200, 400), reply.content[:300]
    if reply.status_code == 400:
        assert reply.json()["field"] == "target"
