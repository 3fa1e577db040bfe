using System.Collections.Immutable;
using Mesh.Inspection;

namespace Mesh.Pbm;

/// <summary>Prints the help of <c>pbm</c> itself and of the palettes that it downloaded.</summary>
internal sealed class HelpText(Terminal terminal)
{
    /// <summary>Prints the client's own usage, which is the same for every node.</summary>
    public void Usage(string client)
    {
        Line(client);
        Line();
        Line("Usage: pbm [host:port] palette command [options]");
        Line("       pbm certs --help   create the TLS certificates of a cluster");
        Line("       pbm token --help   create an access token");
        Section("Options");
        HelpTable.Write(terminal,
        [
            (
                $"{ClientWords.TimeoutSwitch} SECONDS",
                $"the time limit of the command (default {CommandLimits.Default.TotalSeconds}; "
                + "no limit for commands that run until you interrupt them)"),
            (
                $"{ClientWords.ShortHelpSwitch}, {ClientWords.HelpSwitch}",
                "show help for pbm, a palette or a command"),
            ($"{ClientWords.CertificateSwitch} FILE",
                "your client certificate for TLS, as a PEM file with its .key file and ca.pem in the same directory (default: "
                + "PBM_CERTIFICATE)"),
            (
                $"{ClientWords.TokenFileSwitch} FILE",
                "the file that contains your access token (default: PBM_TOKEN_FILE, or the token in PBM_TOKEN)"),
            (ClientWords.JsonSwitch, "print JSON, one document per line"),
            (ClientWords.VersionSwitch, "show the version of pbm"),
        ]);
        Section("Exit codes");
        HelpTable.Write(terminal,
        [
            ("0", "success"),
            ("1", "the command failed"),
            ("2", "the command line is invalid"),
            ("3", "cannot connect to the node"),
            ("4", "the command timed out"),
            ("130", "interrupted"),
        ]);
        Line();
        Line("pbm downloads its commands from a node. A palette is a group of commands.");
        Line($"The default address is {NodeAddress.Default}.");
        Line("Without a command, pbm starts an interactive session in a terminal, and lists");
        Line("the palettes otherwise. For details, run `pbm help PALETTE [COMMAND]`.");
        Line("For tab completion, run `source <(pbm completion bash)`, or the same with zsh.");
    }

    /// <summary>Prints everything that the node offers, or the palette or command that the words name.</summary>
    /// <exception cref="PbmException">The words name no palette or command.</exception>
    public void About(ImmutableArray<string> words, NodeConnection connection)
    {
        switch (words)
        {
            case []:
                Usage(ClientName.Value);
                Palettes(connection.Session.NodeName, connection.Palettes);
                break;
            case [var word]:
                Palette(PaletteLookup.Palette(connection.Palettes, word));
                break;
            case [var word, var name, ..]:
                var palette = PaletteLookup.Palette(connection.Palettes, word);
                Command(palette, PaletteLookup.Command(palette, name));
                break;
        }
    }

    /// <summary>Prints all palettes of a node.</summary>
    public void Palettes(string node, ImmutableArray<PaletteDescription> palettes)
    {
        Line();
        Line($"Palettes of {TerminalText.Escape(node)}:");
        foreach (var palette in palettes)
        {
            Line();
            Palette(palette);
        }
    }

    /// <summary>Prints one palette.</summary>
    public void Palette(PaletteDescription palette)
    {
        Line($"{palette.Name}: {TerminalText.Escape(palette.Description)}");
        HelpTable.Write(terminal, [.. palette.Commands.Select(c => (UsageLine.InList(palette, c), c.Description))]);
    }

    /// <summary>Prints one command.</summary>
    public void Command(PaletteDescription palette, CommandDescription command)
    {
        Line($"Usage: pbm [host:port] {UsageLine.Of(palette.PathOf(command), command)}");
        Line();
        Line(TerminalText.Escape(command.Description));
        if (command.Role is { } role)
        {
            Line($"Requires the role {role.Word()}.");
        }

        if (!command.Arguments.IsEmpty)
        {
            Section("Arguments");
            HelpTable.Write(terminal, [.. command.Arguments.Select(a => (Label(a), Meaning(a)))]);
        }
    }

    private static string Label(ArgumentDefinition argument) => argument switch
    {
        { IsPositional: true } => argument.Label,
        { Flag: true } => string.Join(", ", argument.Switches),
        _ => $"{string.Join(", ", argument.Switches)} {argument.Name.ToUpperInvariant()}",
    };

    private static string Meaning(ArgumentDefinition argument)
    {
        var absent = argument.Default is { } value ? $" (default {value})" : "";
        var hints = argument.Hints.IsEmpty ? "" : $" (for example {string.Join(", ", argument.Hints)})";
        return argument.Description + hints + absent;
    }

    private void Line(string text = "") => terminal.WriteLine([text]);

    private void Section(string title)
    {
        Line();
        Line($"{title}:");
    }
}
