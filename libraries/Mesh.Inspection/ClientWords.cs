using System.Collections.Frozen;
using System.ComponentModel;

namespace Mesh.Inspection;

/// <summary>Words that are reserved for the client itself, so that no palette can use them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClientWords
{
    /// <summary>Shows help; used in place of a palette.</summary>
    public const string Help = "help";

    /// <summary>Prints the script with which a shell completes command lines.</summary>
    public const string Completion = "completion";

    /// <summary>Creates certificates; used in place of a palette.</summary>
    public const string Certs = "certs";

    /// <summary>Creates tokens; used in place of a palette.</summary>
    public const string Token = "token";

    /// <summary>Prints the completions of a command line, for the shell's script.</summary>
    public const string Complete = "complete";

    /// <summary>Ends an interactive session.</summary>
    public const string Exit = "exit";

    /// <summary>Same as <see cref="Exit"/>.</summary>
    public const string Quit = "quit";

    /// <summary>Limits the duration of a command.</summary>
    public const string TimeoutSwitch = "--timeout";

    /// <summary>Requests JSON output.</summary>
    public const string JsonSwitch = "--json";

    /// <summary>Selects the certificate to present to the node.</summary>
    public const string CertificateSwitch = "--certificate";

    /// <summary>Selects the file with the token to send to the node.</summary>
    public const string TokenFileSwitch = "--token-file";

    /// <summary>Reserved but never accepted: other users could read a token on the command line.</summary>
    public const string TokenSwitch = "--token";

    /// <summary>Shows the client's version.</summary>
    public const string VersionSwitch = "--version";

    /// <summary>Shows help.</summary>
    public const string HelpSwitch = "--help";

    /// <summary>Same as <see cref="HelpSwitch"/>.</summary>
    public const string ShortHelpSwitch = "-h";

    /// <summary>The words above that are used in place of a palette.</summary>
    public static FrozenSet<string> Words { get; } =
        FrozenSet.Create(StringComparer.Ordinal, Help, Certs, Token, Completion, Complete, Exit, Quit);

    /// <summary>All switches above.</summary>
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

    /// <summary>The switches that take a value.</summary>
    public static FrozenSet<string> ValueSwitches { get; } = FrozenSet.Create(
        StringComparer.Ordinal, TimeoutSwitch, CertificateSwitch, TokenFileSwitch, TokenSwitch);
}
