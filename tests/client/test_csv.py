"""`-o csv` prints raw numbers, and users' text in a form that a spreadsheet does not calculate."""

from __future__ import annotations

import csv
import io

import pytest

from calamari_client.commands import running
from calamari_client.commands.csv_output import LISTS_IN_DOCUMENTS, print_csv, rows_of
from calamari_client.commands.subjects import all_commands
from tests.fixtures.web.fake_cthulhu import Scripted


def parsed(text, **dialect):
    return [*csv.reader(io.StringIO(text.removeprefix("\ufeff")), **dialect)]


@pytest.mark.parametrize(
    "text", ["=1+1", "+1", "-1", "@A1", " =1", "\uff1d1", "007", "1.10", "1e5"]
)
def test_what_would_be_calculated_gets_an_apostrophe(capsys, text):
    print_csv([{text: text}])
    assert parsed(capsys.readouterr().out) == [[f"'{text}"]] * 2


@pytest.mark.parametrize("text", ['a,"b";c', "two\nlines", "存储池 größe", "a=b", "1.1", "0"])
def test_other_text_is_read_back_as_it_is(capsys, text):
    print_csv([{"name": text}])
    output = capsys.readouterr().out
    assert parsed(output) == [["name"], [text]]
    assert output.startswith("\ufeff") != text.isascii()


def test_no_separator_lets_a_cell_begin_with_a_formula(capsys):
    print_csv([{"id": 1, "name": 'a;=1\n=2\t=3\r=4,=5;"=6'}])
    output = capsys.readouterr().out
    for separator in ",;\t":
        cells = [cell for row in parsed(output, delimiter=separator) for cell in row]
        assert not any(cell.startswith("=") for cell in cells)


def test_numbers_are_raw_and_objects_become_columns(capsys):
    pools = [{"id": -1, "stats": None, "up": [1, 2]}, {"id": 0.5, "stats": {"bytes": 2**40}}]
    print_csv(rows_of({"pools": pools}, "df"))
    lines = ['"id","stats.bytes","up"', '-1,"","[1, 2]"', '0.5,1099511627776,""']
    assert capsys.readouterr().out.splitlines() == lines


def test_the_commands_with_a_list_in_their_document_exist():
    words = {command.words for command in all_commands(running.SUBJECTS)}
    assert LISTS_IN_DOCUMENTS.keys() - words == {"api", "used-by"}


@pytest.mark.thorough
@pytest.mark.usefixtures("web_in_process")
def test_both_programs_print_the_chosen_columns(cthulhu, act_as, typed, monkeypatch, tmp_path):
    config = tmp_path / "calamari.conf"
    config.write_text(
        f"[calamari]\nstate_dir = {tmp_path}\n[cthulhu]\nrpc_socket = {cthulhu.socket_path}\n"
    )
    monkeypatch.setenv("CALAMARI_CONFIG", str(config))
    rows = [{"id": 1, "name": "=a", "kind": "email"}]
    monkeypatch.setattr(cthulhu, "_default", lambda _: Scripted(200, rows))
    act_as()
    for program in ("calamari", "calamari-ctl"):
        ran = typed(f"{program} alert target list --columns name,id -o csv")
        assert parsed(ran.out) == [["name", "id"], ["'=a", "1"]]
    rows.clear()
    [head] = parsed(typed("calamari alert target list -o csv").out)
    assert "name" in head
