"""Write the sound of the demo's lesson again after its text has changed: python tools/lesson_sound.py

It needs the Debian packages `espeak-ng` and `ffmpeg`. The voice is synthesised from rules, and the text is the
project's own. eSpeak NG is under the GPL, version 3 or later, whose section 2 claims no output unless that is itself a
covered work; so the file has the project's licence.
"""

import subprocess
import tomllib
from pathlib import Path

DEMO = Path(__file__).parent.parent / "src/mulin/demo"
# eSpeak NG knows one reading of a character, and reads digits as one number.
SPOKEN_FORMS = {
    "#": "",
    "120": "幺二零",
    "地上": "第上",
    "地毯": "第毯",
    "痛得": "痛的",
    "铺防": "扑防",
    "朗读": "朗独",
}
SYNTHESISE = ("espeak-ng", "-v", "cmn-latn-pinyin", "-s", "150", "--stdout")
ENCODE = ("ffmpeg", "-y", "-v", "error", "-i", "-", "-b:a", "24k", "-ar", "16000", "-map_metadata", "-1", "-bitexact")


def main() -> None:
    for lesson in tomllib.loads((DEMO / "associations.toml").read_text(encoding="utf-8"))["lesson"]:
        if "sound" not in lesson:
            continue

        lines = [lesson["title"], *lesson["text"].splitlines()]
        text = "".join(f"{line.removesuffix('。')}。\n" for line in lines)
        for written, spoken in SPOKEN_FORMS.items():
            text = text.replace(written, spoken)

        wave = subprocess.run(SYNTHESISE, input=text.encode(), capture_output=True, check=True).stdout  # noqa: S603
        subprocess.run([*ENCODE, DEMO / lesson["sound"]], input=wave, check=True)  # noqa: S603


if __name__ == "__main__":
    main()
