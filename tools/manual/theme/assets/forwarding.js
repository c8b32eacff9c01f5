// Goes on to the new place of a section that has moved. See tools/manual/forwarding.py.

function forward() {
  const target = document.getElementById(location.hash.slice(1));
  if (target?.classList.contains("moved")) location.replace(target.href);
}

addEventListener("hashchange", forward);
forward();
