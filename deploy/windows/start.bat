@echo off
chcp 65001 >nul
title 睦邻 Mulin
if not exist "%~dp0python\python.exe" goto not_unpacked

set PYTHONHOME=
set PYTHONPATH=
set PYTHONNOUSERSITE=1
set PYTHONSAFEPATH=1
set PYTHONUTF8=1
"%~dp0python\python.exe" -m mulin start
if errorlevel 1 pause
exit /b

:not_unpacked
echo 请先右键点压缩包，选择“全部解压缩”，再到解压出来的文件夹里双击“启动睦邻”。
echo Unpack the whole ZIP first, then start this file from the new folder.
pause
