using System.Collections.Immutable;

namespace Mesh.Primitives;

/// <summary>The levels of defaults. A level replaces values of <c>reference.conf</c>, and <see cref="SettingsReader"/> applies it.</summary>
/// <remarks>A released level never changes. Other code reads the settings, and never decides by the level.</remarks>
internal static class DefaultsLevels
{
    /// <summary>The setting that selects the level.</summary>
    public const string Key = "mesh.defaults";

    /// <summary>The value of <see cref="Key"/> that leaves <c>reference.conf</c> as it is.</summary>
    public const string None = "none";

    private static readonly ImmutableArray<(string Name, ImmutableArray<(string Key, string Value)> Values)> All =
    [
        (None, []),
        ("V1_9",
        [
            ("mesh.service-defaults.on-rollback", "restore-state"),
            ("mesh.service-defaults.repeated-sends", "deliver"),
            ("mesh.service-defaults.strict-deletion", "on"),
            ("mesh.service-defaults.ordered-deletion", "on"),
            ("mesh.service-defaults.unknown-job-arguments", "wait"),
            ("mesh.service-defaults.replace-due-messages", "on"),
            ("mesh.service-defaults.cancel-successors", "on"),
            ("mesh.service-defaults.runs-wait-for-abandoned", "on"),
            ("mesh.state.refuse-stale-sends", "on"),
            ("mesh.state.lease-clock", "database"),
            ("mesh.cluster.keep-starved", "on"),
            ("mesh.service-defaults.max-queue-wait", "1s"),
            ("mesh.service-defaults.row-reads", "auto"),
            ("mesh.workflows.strict-cancellation", "on"),
            ("mesh.workflows.cancel-delayed-starts", "on"),
            ("mesh.authorization.check-workflow-calls", "on"),
            ("mesh.authorization.check-sends-without-user", "on"),
            ("mesh.authorization.require-known-scheme", "on"),
        ]),
    ];

    /// <summary>The keys that any level sets.</summary>
    public static IEnumerable<string> Keys => All.SelectMany(level => level.Values).Select(value => value.Key).Distinct();

    /// <summary>Reads the name of the level. An unknown name is an error that lists the known names.</summary>
    public static string ReadName(SettingsReader settings) => settings.Choice(Key, [.. All.Select(level => level.Name)]);

    /// <summary>Returns the values of a level, or no values for an unknown name.</summary>
    public static IEnumerable<KeyValuePair<string, Setting>> GetValues(string? name) =>
        from level in All
        where level.Name.Equals(name, StringComparison.OrdinalIgnoreCase)
        from value in level.Values
        select KeyValuePair.Create(value.Key, Setting.CreateDefault(value.Value, $"defaults level {level.Name}"));
}
