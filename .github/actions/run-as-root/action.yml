name: Run as root
description: Runs a script of .ci as root, which network namespaces and the installation of test dependencies need.
inputs:
  command:
    description: The script and its arguments, separated by spaces.
    required: true
runs:
  using: composite
  steps:
    - shell: bash
      env:
        COMMAND: ${{ inputs.command }}
        CI_FORBID_SKIPS: 'true' # a runner has every tool, so a skipped suite is a failure
      run: |
        # Root uses the runner's home folder, and with it the cache of NuGet packages. The runner gets its files back afterward.
        trap 'sudo chown -R "$USER" "$GITHUB_WORKSPACE" "$HOME/.nuget"' EXIT
        mkdir -p "$HOME/.nuget"
        sudo git config --system --add safe.directory '*'
        sudo chown -R root "$GITHUB_WORKSPACE" "$HOME/.nuget"
        read -ra words <<<"$COMMAND"
        sudo --preserve-env env "PATH=$PATH" "${words[@]}"
