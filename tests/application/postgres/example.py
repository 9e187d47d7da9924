"""Importing this module makes examples/postgres and the shared faults importable."""
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
HOOK = ROOT / "examples/postgres/hook/hook.py"
sys.path += [str(ROOT / "examples/postgres"), str(ROOT / "examples/postgres/failover"), str(ROOT / "tests/application")]
