"""Finds Mesh's releases in the history of Directory.Build.props. The commit that sets a version without a suffix is that release."""
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROPS = "Directory.Build.props"
VERSION_FORMAT = r"\d+\.\d+\.\d+(-dev)?"
IMAGE_FILES = [f"deploy/kubernetes/{folder}{name}" for folder in ("", "replicas/") for name in ("README.md", "kustomization.yaml")]
IMAGE_TAG = r'(/mesh:|newTag: ")(\d+\.\d+\.\d+)'


def git(*arguments):
    return subprocess.run(["git", "-C", ROOT, *arguments], check=True, capture_output=True, text=True).stdout


def read_version(commit=None):
    """Returns the version in a commit, or in the work tree."""
    text = git("show", f"{commit}:{PROPS}") if commit else (ROOT / PROPS).read_text()
    return re.search(r"<Version>([^<]+)", text)[1]


def is_release(version):
    return "-" not in version


def get_numbers(version):
    return tuple(map(int, version.partition("-")[0].split(".")))


def find_releases():
    """Maps each released version to the first commit that has set it."""
    if git("rev-parse", "--is-shallow-repository").strip() == "true":
        sys.exit("This clone lacks the commits of earlier releases. Run git fetch --unshallow.")
    releases = {}
    for commit in git("log", "--reverse", "--format=%H", "-G<Version>", "--", PROPS).split():
        version = read_version(commit)
        if is_release(version):
            releases.setdefault(version, commit)
    return releases


def find_previous_release():
    """Returns the version and the commit of the highest release below the version in the work tree."""
    releases = find_releases()
    current = get_numbers(read_version())
    version = max((version for version in releases if get_numbers(version) < current), key=get_numbers)
    return version, releases[version]
