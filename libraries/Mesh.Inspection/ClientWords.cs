using System.Collections.Frozen;

namespace Mesh.Inspection;

/// <summary>Defines the words and switches that are reserved for <c>pbm</c> itself. A palette cannot use them.</summary>
internal static class ClientWords
{
    /// <summary>The command that shows help.</summary>
    public const string Help = "help";

    /// <summary>The command that prints the tab completion script for a shell.</summary>
    public const string Completion = "completion";

    /// <summary>The command that creates certificates.</summary>
    public const string Certs = "certs";

    /// <summary>The command that creates tokens.</summary>
    public const string Token = "token";

    /// <summary>The command that the tab completion script calls to complete a command line.</summary>
    public const string Complete = "complete";

    /// <summary>The command that ends an interactive session.</summary>
    public const string Exit = "exit";

    /// <summary>An alias of <see cref="Exit"/>.</summary>
    public const string Quit = "quit";

    /// <summary>The switch that limits the duration of a command.</summary>
    public const string TimeoutSwitch = "--timeout";

    /// <summary>The switch that selects JSON output.</summary>
    public const string JsonSwitch = "--json";

    /// <summary>The switch that selects the client certificate.</summary>
    public const string CertificateSwitch = "--certificate";

    /// <summary>The switch that selects the token file.</summary>
    public const string TokenFileSwitch = "--token-file";

    /// <summary>A reserved switch that is always rejected, because other users could read a token on the command line.</summary>
    public const string TokenSwitch = "--token";

    /// <summary>The switch that shows the client's version.</summary>
    public const string VersionSwitch = "--version";

    /// <summary>The switch that shows help.</summary>
    public const string HelpSwitch = "--help";

    /// <summary>An alias of <see cref="HelpSwitch"/>.</summary>
    public const string ShortHelpSwitch = "-h";

    /// <summary>Gets the reserved words, which take the place of a palette name on the command line.</summary>
    public static FrozenSet<string> Words { get; } =
        FrozenSet.Create(StringComparer.Ordinal, Help, Certs, Token, Completion, Complete, Exit, Quit);

    /// <summary>Gets all reserved switches.</summary>
    public static FrozenSet<string> Switches { get; } = FrozenSet.Create(
        StringComparer.Ordinal,
        TimeoutSwitch,
        CertificateSwitch,
        TokenFileSwitch,
        TokenSwitch,
        JsonSwitch,
        VersionSwitch,
        HelpSwitch,
        ShortHelpSwitch);

    /// <summary>Gets the reserved switches that take a value.</summary>
    public static FrozenSet<string> ValueSwitches { get; } = FrozenSet.Create(
        StringComparer.Ordinal, TimeoutSwitch, CertificateSwitch, TokenFileSwitch, TokenSwitch);
}
