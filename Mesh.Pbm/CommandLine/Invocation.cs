using System.Collections.Immutable;
using System.CommandLine;
using Mesh.Inspection;

namespace Mesh.Pbm;

/// <summary>The client's own part of the command line: everything that can be parsed before the palettes are known.</summary>
/// <param name="Address">The node to connect to.</param>
/// <param name="Timeout">The value of <c>--timeout</c>; null without one.</param>
/// <param name="Help">Whether help about <paramref name="Words"/> is requested.</param>
/// <param name="Version">Whether the client's version is requested.</param>
/// <param name="Words">The words after the address, without <c>help</c>: palette, command, and so on.</param>
/// <param name="CommandLine">All arguments except the address, to be parsed against the palettes.</param>
internal sealed record Invocation(
    NodeAddress Address,
    TimeSpan? Timeout,
    bool Help,
    bool Version,
    ImmutableArray<string> Words,
    ImmutableArray<string> CommandLine)
{
    /// <summary>The address as it was typed; null if there is none.</summary>
    public string? TypedAddress { get; private init; }

    /// <summary>Parses the client's own part of the command line.</summary>
    /// <exception cref="PbmException">An argument is invalid; the message names it.</exception>
    public static Invocation Parse(IReadOnlyList<string> args)
    {
        var rest = new Argument<string[]>("words") { Arity = ArgumentArity.ZeroOrMore };
        var root = ClientOptions.Root();
        root.Arguments.Add(rest);
        var parsed = root.Parse([.. args], ClientOptions.Parsing);
        var timeout = ClientOptions.TimeoutOf(parsed);
        var words = parsed.GetValue(rest) ?? [];
        var address = words is [var first, ..] && NodeAddress.LooksLikeAddress(first) ? first : null;
        words = address is null ? words : words[1..];
        var help = ClientOptions.IsHelpRequested(parsed);
        if (words is [ClientWords.Help, ..])
        {
            (help, words) = (true, words[1..]);
        }

        return new(
            (address is null ? NodeAddress.Default : NodeAddress.Parse(address)) with
            {
                Identity = ClientOptions.IdentityOf(parsed),
                Token = ClientOptions.TokenOf(parsed),
            },
            timeout,
            help,
            ClientOptions.IsVersionRequested(parsed),
            [.. words],
            WithoutFirst(args, address))
        { TypedAddress = address };
    }

    private static ImmutableArray<string> WithoutFirst(IReadOnlyList<string> args, string? word)
    {
        ImmutableArray<string> all = [.. args];
        return word is null ? all : all.RemoveAt(all.IndexOf(word));
    }
}
