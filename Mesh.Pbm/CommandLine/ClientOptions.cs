using System.CommandLine;
using System.Globalization;
using Mesh.Identity;
using Mesh.Inspection;
using Mesh.Pbm.Tokens;

namespace Mesh.Pbm;

/// <summary>The client's own switches, which do not depend on the node. They can appear anywhere in the command line.</summary>
internal static class ClientOptions
{
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(1);

    /// <summary>Parser settings: values that begin with <c>@</c> are plain values, not response files.</summary>
    public static ParserConfiguration Parsing { get; } = new() { ResponseFileTokenReplacer = null };

    /// <summary>Creates a command line with only the client's own switches.</summary>
    public static RootCommand Root()
    {
        var root = new RootCommand();
        root.Directives.Clear();
        root.Options.Clear();
        root.Options.Add(new Option<string>(ClientWords.TimeoutSwitch) { Recursive = true });
        root.Options.Add(new Option<string>(ClientWords.CertificateSwitch) { Recursive = true });
        root.Options.Add(new Option<string>(ClientWords.TokenFileSwitch) { Recursive = true });
        root.Options.Add(new Option<string[]>(ClientWords.TokenSwitch) { Recursive = true, Arity = ArgumentArity.ZeroOrMore });
        root.Options.Add(Flag(ClientWords.HelpSwitch, ClientWords.ShortHelpSwitch));
        root.Options.Add(Flag(ClientWords.VersionSwitch));
        root.Options.Add(Flag(ClientWords.JsonSwitch));
        return root;
    }

    /// <summary>Creates a switch without a value: it never consumes the word after it.</summary>
    public static Option<bool> Flag(string name, params string[] aliases) =>
        new(name, aliases) { Arity = ArgumentArity.Zero, Recursive = true };

    public static bool IsHelpRequested(ParseResult parsed) => parsed.GetValue<bool>(ClientWords.HelpSwitch);

    public static bool IsJsonRequested(ParseResult parsed) => parsed.GetValue<bool>(ClientWords.JsonSwitch);

    public static bool IsVersionRequested(ParseResult parsed) => parsed.GetValue<bool>(ClientWords.VersionSwitch);

    /// <summary>The user's TLS identity, from <c>--certificate</c> or <c>PBM_CERTIFICATE</c>; null without both.</summary>
    /// <exception cref="PbmException">The certificate can't be read.</exception>
    public static TlsIdentity? IdentityOf(ParseResult parsed)
    {
        var file = parsed.GetValue<string>(ClientWords.CertificateSwitch) ?? Environment.GetEnvironmentVariable("PBM_CERTIFICATE");
        if (string.IsNullOrEmpty(file))
        {
            return null;
        }

        var files = TlsFiles.Beside(file);
        var (material, fault) = TlsMaterial.Read(files);
        return material is null
            ? throw new PbmException(ExitCode.Usage, $"{ClientWords.CertificateSwitch}: {fault}")
            : new TlsIdentity(files, material, TimeProvider.System);
    }

    /// <summary>The source of the user's token: <c>--token-file</c>, else <c>PBM_TOKEN_FILE</c>, else <c>PBM_TOKEN</c>.</summary>
    /// <exception cref="PbmException">The command line contains the token itself.</exception>
    public static TokenSource TokenOf(ParseResult parsed) => parsed.GetResult(ClientWords.TokenSwitch) is null
        ? TokenSource.Of(parsed.GetValue<string>(ClientWords.TokenFileSwitch), Environment.GetEnvironmentVariable)
        : throw new PbmException(
            ExitCode.Usage,
            $"{ClientWords.TokenSwitch} is not supported, because other users of this machine can read command lines, "
            + "and shells save them in their history. Put the token in a file that only you can read, "
            + $"and use {ClientWords.TokenFileSwitch} FILE or PBM_TOKEN_FILE. Alternatively, set the environment variable PBM_TOKEN.");

    /// <summary>The value of <c>--timeout</c>; null without one.</summary>
    /// <exception cref="PbmException">The value is no valid time.</exception>
    public static TimeSpan? TimeoutOf(ParseResult parsed)
    {
        if (parsed.GetResult(ClientWords.TimeoutSwitch) is null)
        {
            return null;
        }

        var text = parsed.Errors.Count == 0 ? parsed.GetValue<string>(ClientWords.TimeoutSwitch) : null;
        return double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            && seconds > 0 && seconds <= MaxTimeout.TotalSeconds
            ? TimeSpan.FromSeconds(seconds)
            : throw new PbmException(
                ExitCode.Usage,
                $"{ClientWords.TimeoutSwitch} is \"{text}\"; it must be a number of seconds above 0 and at most "
                + $"{MaxTimeout.TotalSeconds}.");
    }
}
