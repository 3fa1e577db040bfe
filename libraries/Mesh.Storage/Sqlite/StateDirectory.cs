namespace Mesh.Storage.Sqlite;

/// <summary>The default directory for the files of Mesh's programs.</summary>
internal static class StateDirectory
{
    /// <summary>
    /// Returns the directories in which a program's files may be, the preferred one first: <c>$XDG_STATE_HOME/mesh</c>,
    /// <c>~/.local/state/mesh</c>, or on Windows <c>%LOCALAPPDATA%\mesh</c>. Empty if none of these variables is set.
    /// </summary>
    /// <remarks>
    /// Mesh 1.2.2 and earlier preferred <c>HOME</c> on Windows, too. Git Bash sets it, by default to <c>USERPROFILE</c>, and PowerShell does
    /// not. Those directories follow the preferred one, so that both shells find the files.
    /// </remarks>
    /// <param name="variable">Reads an environment variable.</param>
    /// <param name="isWindows">Whether the machine runs Windows.</param>
    public static IReadOnlyList<string> FindAll(Func<string, string?> variable, bool isWindows)
    {
        // The XDG specification: a path that is not absolute is ignored.
        if (variable("XDG_STATE_HOME") is { } given && Path.IsPathRooted(given))
        {
            return [Path.Combine(given, "mesh")];
        }

        var local = Below("LOCALAPPDATA", "mesh");
        var home = Below("HOME", ".local", "state", "mesh");
        string?[] candidates = isWindows ? [local, home, Below("USERPROFILE", ".local", "state", "mesh")] : [home ?? local];
        return [.. candidates.OfType<string>().Distinct(StringComparer.OrdinalIgnoreCase)];

        string? Below(string name, params string[] folders) => variable(name) is { Length: > 0 } root ? Path.Combine([root, .. folders]) : null;
    }
}
