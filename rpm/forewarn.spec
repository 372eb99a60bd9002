# rpm/build stages the files and defines the "staged" macros. The scriptlets correspond to those in debian/.
# Debian's rpm has no systemd macros, and one package serves RHEL and SUSE, so the commands are written out.

# The programs are already stripped, and the manual pages compressed.
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w10.zstdio
%global _buildhost forewarn.invalid
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
# The libraries are private.
%global __provides_exclude ^libforewarn-
%global __requires_exclude ^libforewarn-
%global upgrade_marker /var/lib/forewarn.upgrading

Name: forewarn
Version: %{staged_version}
Release: 1
Summary: Hardware health agent for server clusters under Pacemaker
License: GPL-3.0-or-later AND Apache-2.0 AND MIT
Group: System/Monitoring
Packager: Forewarn developers <developers@forewarn.invalid>
# Loaded with dlopen. The names of their packages differ between distributions.
Requires: libarchive.so.13()(64bit)
Requires: libcurl.so.4()(64bit)
Requires: (libsensors.so.4()(64bit) or libsensors.so.5()(64bit))
Requires: (libxml2.so.2()(64bit) or libxml2.so.16()(64bit))
Requires: systemd util-linux
Requires(pre): coreutils
Requires(post): coreutils grep systemd
Requires(preun): coreutils grep systemd
Recommends: ca-certificates pacemaker pacemaker-cli udev
Recommends: forewarn-fence = %{version}-%{release}
Suggests: mdadm rasdaemon smartmontools

%description
%include %{staged}/forewarn.description

%package fence
Summary: IPMI and Redfish fence agent that confirms every power-off
Group: System/Monitoring
Requires: libcurl.so.4()(64bit)
Enhances: pacemaker

%description fence
%include %{staged}/forewarn-fence.description

%install
mkdir -p %{buildroot}
cp -a %{staged}/forewarn/. %{staged}/forewarn-fence/. %{buildroot}

%pre
# The daemon only observes while the programs may be of two versions.
if [ "$1" -gt 1 ]; then
    : >%{upgrade_marker}
    sync /var/lib
fi

%post
# Pacemaker's package gives its group a fixed number, but only if the group does not exist yet.
if grep -Eqs '^ID(_LIKE)?=.*(suse|sles)' /etc/os-release; then number=90; else number=189; fi
systemd-sysusers --inline "g haclient $number"
systemd-sysusers forewarn.conf
systemd-tmpfiles --create forewarn.conf || :
if [ "$1" = 1 ]; then systemctl --quiet --no-reload enable forewarnd.service || :; fi
if [ -d /run/systemd/system ]; then modprobe -q -a ipmi_si ipmi_devintf || :; fi
if [ -d /run/udev ]; then
    # udevd may have read the rules before their group existed, and rereads only a changed file.
    touch -c /usr/lib/udev/rules.d/70-forewarn.rules
    udevadm control --reload || :
    udevadm trigger --action=change --subsystem-match=ipmi --subsystem-match=nvme --settle || :
    udevadm trigger --action=change --subsystem-match=misc --sysname-match=device-mapper --settle || :
fi
rm -f %{upgrade_marker}

%posttrans
# Only now are the old version's files gone. A unit that is disabled and stopped stays so.
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    set --
    for unit in forewarn-actuator.service forewarnd.service forewarn-probes.target forewarn-monitor.service; do
        if systemctl --quiet is-enabled $unit || systemctl --quiet is-active $unit; then set -- "$@" $unit; fi
    done
    [ $# = 0 ] || systemctl restart "$@" || :
    if systemctl --quiet is-active pacemaker.service; then systemctl --no-block restart forewarn-stall.service || :; fi
    # libvirt looks for hooks only when it starts or reloads. Its guests keep running.
    for unit in libvirtd.service virtqemud.service; do
        if systemctl --quiet is-active $unit; then systemctl reload $unit || :; fi
    done
fi

%preun
if [ "$1" = 0 ]; then
    # Pacemaker could no longer stop such a resource, and would fence this node.
    if cibadmin --query --scope resources 2>/dev/null | grep '<primitive ' | grep 'provider="forewarn"' |
        grep -Eq 'type="(pgsql|pgsqlms|mysql|redis|valkey|VirtualDomain)"'; then
        echo "A database or guest runs under Forewarn's resource agent. Run forewarn protect database NAME --undo, or forewarn protect vm NAME --undo, first." >&2
        exit 1
    fi
    if [ -d /run/systemd/system ]; then
        # The monitor goes first, or it would report the daemon's end.
        systemctl stop forewarn-monitor.service || :
        systemctl stop forewarnd.service 'forewarn-*' || :
    fi
    # Unlike systemctl disable, this also covers optional probes and masked units.
    rm -f /etc/systemd/system/*.wants/forewarnd.service /etc/systemd/system/*.wants/forewarn-* %{upgrade_marker}
fi

%postun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi

%files -f %{staged}/forewarn.files

%files fence -f %{staged}/forewarn-fence.files

%changelog
* %{staged_date} %{packager} - %{version}-%{release}
- CHANGELOG.md lists the changes and the upgrade steps.
