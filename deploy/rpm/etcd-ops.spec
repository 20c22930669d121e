# tools/release/pack-linux.sh copies the files and scripts of the Debian package into the top directory, and then builds this spec.

# The binaries are packaged unmodified. Build ID links are disabled, because they would conflict with other packages of the same Node.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# 8 is SHA-256, which hosts in FIPS mode need.
%global _binary_filedigest_algorithm 8
# These settings make the build reproducible, so that the same commit produces the same package.
%global _buildhost localhost
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: etcd-ops
Version: %{product_version}
Release: 1
Summary: Continuous backup, exact restore and maintenance of etcd
License: Apache-2.0
AutoProv: no
# Red Hat and SUSE have useradd in packages of different names. rpmbuild adds the libraries that Node needs.
Requires(post): /usr/sbin/useradd, coreutils, grep, sed
Requires: coreutils, findutils

%description
etcd-ops takes full snapshots on a schedule, and backs up every change
between them. It restores any revision or point in time into a data
directory from which etcd can start.

The service etcd-ops-snapshot backs up the etcd of this host. The package
includes its own Node.js and nats-server.

%install
mkdir -p "%{buildroot}"
cp -al "%{_topdir}/rpm/." "%{buildroot}"

%pre
# The argument is the number of versions that will be installed after this step: rpm-scriptlets(7).
[ "$1" -gt 1 ] || exit 0
set -- upgrade
%include %{_topdir}/prerm

%post
[ "$1" -eq 1 ] || exit 0
set -- configure
%include %{_topdir}/postinst

%posttrans
# The services are started in this last step, because the files of the previous version are not removed until now.
set -- configure %{version}
%include %{_topdir}/postinst

%preun
[ "$1" -eq 0 ] || exit 0
set -- remove
%include %{_topdir}/prerm

%postun
[ "$1" -eq 0 ] || exit 0
set -- erase
%include %{_topdir}/postrm

%files
%dir /etc/etcd-ops
/usr/bin/etcd-ops
/usr/libexec/etcd-ops
/usr/lib/systemd/system/*
/usr/share/etcd-ops
/usr/share/bash-completion/completions/*
/usr/share/fish/vendor_completions.d/*
/usr/share/zsh/site-functions/*
%doc /usr/share/doc/etcd-ops
%doc /usr/share/man/man1/*
%doc /usr/share/man/*/man1/*
