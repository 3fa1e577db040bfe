namespace Mesh.Storage.Sqlite;

/// <summary>The default directory for the files of Mesh's programs.</summary>
internal static class StateDirectory
{
    /// <summary>
    /// Returns <c>$XDG_STATE_HOME/mesh</c>, <c>~/.local/state/mesh</c>, or on Windows <c>%LOCALAPPDATA%\mesh</c>; null if none of these
    /// variables is set.
    /// </summary>
    /// <param name="variable">Reads an environment variable.</param>
    public static string? Find(Func<string, string?> variable)
    {
        // The XDG specification: a path that is not absolute is ignored.
        var state = variable("XDG_STATE_HOME") is { } given && Path.IsPathRooted(given) ? given
            : variable("HOME") is { Length: > 0 } home ? Path.Combine(home, ".local", "state")
            : variable("LOCALAPPDATA") is { Length: > 0 } local ? local
            : null;
        return state is null ? null : Path.Combine(state, "mesh");
    }
}
