#!/bin/sh
# The launcher of the Linux bundles. It uses only what every desktop has, because it must also explain itself on a
# computer where the bundle's Python cannot run.

bundle_machine=@MACHINE@  # filled in by tools/bundle.py
oldest_glibc_minor=28

script=$(readlink -f -- "$0")
folder=${script%/*}
python=$folder/python/bin/python
user_data=${XDG_DATA_HOME:-$HOME/.local/share}
program_link=$user_data/mulin-program

has_program() {
    command -v "$1" >/dev/null 2>&1
}

# After a double-click there is a desktop, but nobody sees what is printed.
is_unseen() {
    [ ! -t 1 ] && [ -n "${DISPLAY:-}${WAYLAND_DISPLAY:-}" ]
}

show_on_desktop() {
    zenity --error --no-markup --width=480 --title=睦邻 --text="$1" 2>/dev/null
    [ $? -le 1 ] && return  # 1: closed with the ×
    kdialog --title 睦邻 --error "$1" 2>/dev/null && return

    note=${XDG_CACHE_HOME:-$HOME/.cache}/睦邻无法启动.txt
    mkdir -p "${note%/*}" && printf '%s\n' "$1" >"$note" && xdg-open "$note"
}

# Say why Mulin does not run, a line for each argument, and keep it in sight until it has been read.
refuse() {
    message=$(printf '%s\n' "$@")
    printf '%s\n' "$message" >&2
    if is_unseen; then
        show_on_desktop "$message"
    elif [ -t 0 ] && [ -t 1 ]; then
        printf '按回车键关闭。 Press Enter to close. '
        read -r _
    fi
    exit 1
}

check_processor() {
    machine=$(uname -m)
    case $machine in
        "$bundle_machine") ;;
        x86_64 | aarch64)
            refuse "这个压缩包适用于 $bundle_machine 处理器，本机是 $machine。" \
                "请改用文件名以 linux-$machine.tar.gz 结尾的压缩包。" \
                "This bundle is for $bundle_machine. Use the one for $machine." ;;
        loongarch* | mips*)
            refuse "睦邻不能在龙芯处理器（$machine）上运行：所需的程序库没有龙芯版本。" \
                "请装在另一台电脑上并开启“局域网共享”，本机用浏览器访问即可。" \
                "Mulin's libraries are not built for Loongson. Run it on another computer and share it." ;;
        *)
            refuse "睦邻不能在本机的处理器（$machine）上运行，只支持 64 位的 x86 和 ARM。" \
                "请装在另一台电脑上并开启“局域网共享”，本机用浏览器访问即可。" \
                "Mulin needs a 64-bit x86 or ARM system. Run it on another computer and share it." ;;
    esac
}

check_glibc() {
    glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null)  # such as "glibc 2.28"
    case $glibc in
        "glibc 2."*) minor=${glibc#glibc 2.} ;;
        *) return ;;  # check_python finds out
    esac

    if [ "${minor%%[!0-9]*}" -lt "$oldest_glibc_minor" ]; then
        refuse "本机的系统版本过旧（$glibc），睦邻需要 glibc 2.$oldest_glibc_minor 或更新的版本。" \
            "请联系运维人员升级到统信 UOS 20、银河麒麟 V10 SP1 或更新的系统，或装在另一台电脑上。" \
            "This system has $glibc. Mulin needs 2.$oldest_glibc_minor or newer."
    fi
}

check_python() {
    if [ ! -x "$python" ]; then
        refuse "睦邻的文件不完整，或所在的磁盘不允许运行程序。" \
            "请把压缩包复制到本机的主目录，全部解压后再双击其中的“启动睦邻”。不要在 U 盘上解压。" \
            "Unpack the whole archive in your home folder, not on a USB disk, and start this file there."
    fi

    # KySec judges each library apart from the program that loads it.
    if ! cause=$("$python" -c 'import sqlite3, ssl' 2>&1); then
        refuse "系统未允许睦邻运行，可能是被麒麟的 KySec 或统信的“仅签名应用”拦截。" \
            "请运维人员按“使用说明.txt”中的“被系统拦截时”处理。" \
            "The system did not let Mulin's Python run. KySec or a rule for signed programs may have stopped it." \
            "$cause"
    fi
}

# The entry names a link to this folder, so that its copies on the desktop and among the programs that start with
# the computer follow an upgrade or a move.
add_to_start_menu() {
    mkdir -p "$user_data/applications" && ln -sfn "$folder" "$program_link" || return
    command=$(printf '%s' "$program_link/${script##*/}" | sed 's/\\/\\\\\\\\/g; s/["`$]/\\\\&/g; s/%/%%/g')
    printf '%s\n' '[Desktop Entry]' Type=Application Name=启动睦邻 'Name[en]=Mulin' Categories=Office\; \
        "Exec=\"$command\"" \
        "Icon=$program_link/python/lib/python3.14/site-packages/mulin/portal/static/icons/mark.png" \
        >"$user_data/applications/mulin.desktop"
}

# Start again in a terminal: as on Windows, its window shows that Mulin runs, and closing it closes Mulin.
open_window() {
    for terminal in deepin-terminal:-e mate-terminal:-x gnome-terminal:-- konsole:-e xfce4-terminal:-x \
        x-terminal-emulator:-e; do
        if has_program "${terminal%:*}"; then
            exec "${terminal%:*}" "${terminal#*:}" "$1"
        fi
    done
}

unset PYTHONHOME PYTHONPATH
export PYTHONNOUSERSITE=1 PYTHONSAFEPATH=1 PYTHONUTF8=1
export SSL_CERT_DIR="${SSL_CERT_DIR:-/etc/ssl/certs}"  # an office's own root certificate is there

check_processor
check_glibc
check_python

if add_to_start_menu; then
    script=$program_link/${script##*/}  # a terminal may split the folder's own name at its spaces
fi
if is_unseen; then
    open_window "$script"
fi

trap : INT  # after Ctrl+C the window must stay until the backup is done
"$python" -m mulin start || refuse "睦邻已因故障停止。日志在 ${XDG_CONFIG_HOME:-$HOME/.config}/mulin/server.log。" \
    "Mulin stopped with an error. Its log is in that file."
