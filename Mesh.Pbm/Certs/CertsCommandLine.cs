using System.CommandLine;
using Mesh.Identity;
using Mesh.Inspection;

namespace Mesh.Pbm.Certs;

/// <summary>The command line of <c>pbm certs</c>: creates an authority and certificates on this machine, without a node.</summary>
internal static class CertsCommandLine
{
    private const int MaxDays = 36_500;

    /// <summary>Builds its grammar; see <see cref="LocalCommandLine"/>.</summary>
    public static RootCommand Root(Terminal terminal, TimeProvider clock)
    {
        var actions = new CertsActions(terminal, clock);
        var certs = new Command(ClientWords.Certs,
            "Creates the certificate authority and the TLS certificates of a cluster as local files.")
        {
            Init(actions), Node(actions), Rotate(actions), Show(actions),
        };
        return new RootCommand("pbm") { certs };
    }

    private static Command Init(CertsActions actions)
    {
        var (directory, days) = (LocalCommandLine.Folder(), Days(3_650));
        var command = new Command("init",
            "Creates a certificate authority: the public ca.pem, and the secret ca.key that signs certificates.") { directory, days };
        command.SetAction(parsed => actions.Init(Of(parsed, directory), parsed.GetValue(days)));
        return command;
    }

    private static Command Node(CertsActions actions)
    {
        var (directory, days, keep) = (LocalCommandLine.Folder(), Days(90), Keep());
        var names = new Argument<string[]>("NAME")
        {
            Description = "The mesh.node.name of a node, or the name of a user. A trailing * matches all names with that prefix.",
            Arity = ArgumentArity.OneOrMore,
        };
        var roles = new Option<string[]>("--role")
        {
            Description = "The role: node, operator or viewer for pbm users, or a role from mesh.node.roles. You can repeat this option. "
                + "By default, a renewal keeps the roles, and a first certificate has the role node.",
            HelpName = "ROLE",
        };
        var hosts = new Option<string[]>("--host")
        {
            Description = "An additional DNS name or IP address for the certificate. You can repeat this option. "
                + "By default, a renewal keeps the hosts.",
            HelpName = "HOST",
        };
        var to = new Option<string?>("--to")
        {
            Description =
                "Write the certificate, its key and ca.pem to this directory. The key is not stored in the authority's directory.",
            HelpName = "DIRECTORY",
        };
        names.Validators.Add(result => LocalCommandLine.Check(result, result.GetValue(names), CertificateSubject.IsName, "a valid name"));
        roles.Validators.Add(result => LocalCommandLine.Check(result, result.GetValue(roles), CertificateSubject.IsRole, "a valid role"));
        hosts.Validators.Add(result => LocalCommandLine.Check(
            result, result.GetValue(hosts), host => Uri.CheckHostName(host) != UriHostNameType.Unknown, "a DNS name or an IP address"));
        var command = new Command("node", "Issues or renews a certificate and its key, NAME.pem and NAME.key.")
        {
            names, roles, hosts, directory, to, days, keep,
        };
        command.SetAction(parsed => actions.Node(
            SupplyOf(Of(parsed, directory), parsed.GetValue(to), parsed.GetValue(keep)),
            parsed.GetValue(names) ?? [],
            [.. parsed.GetValue(roles) ?? []],
            [.. parsed.GetValue(hosts) ?? []],
            parsed.GetValue(days)));
        return command;
    }

    private static Command Rotate(CertsActions actions)
    {
        var (directory, days) = (LocalCommandLine.Folder(), Days(3_650));
        var finish = new Option<bool>("--finish") { Description = "Finish the rotation, and trust only the newest authority." };
        var command = new Command("rotate",
            "Creates a new certificate authority. Both authorities are trusted until you run --finish.") { finish, directory, days };
        command.SetAction(parsed => actions.Rotate(Of(parsed, directory), parsed.GetValue(finish), parsed.GetValue(days)));
        return command;
    }

    private static Command Show(CertsActions actions)
    {
        var directory = LocalCommandLine.Folder();
        var json = new Option<bool>(ClientWords.JsonSwitch) { Description = "Print the output as JSON." };
        var command = new Command("show",
            "Lists the authorities and certificates in a directory, with their expiration dates.") { directory, json };
        command.SetAction(parsed => actions.Show(Of(parsed, directory), parsed.GetValue(json)));
        return command;
    }

    private static Option<int> Days(int otherwise)
    {
        var days = new Option<int>("--days")
        {
            Description = $"The validity period in days, from 1 to {MaxDays}.",
            HelpName = "DAYS",
            DefaultValueFactory = _ => otherwise,
        };
        days.Validators.Add(CheckDays);
        return days;
    }

    private static Option<int?> Keep()
    {
        var keep = new Option<int?>("--keep")
        {
            Description = $"Keep an existing certificate that is valid for at least this many more days, from 1 to {MaxDays}.",
            HelpName = "DAYS",
        };
        keep.Validators.Add(CheckDays);
        return keep;
    }

    private static CertificateSupply SupplyOf(CertificateFolder from, string? to, int? keep) =>
        new(from, to ?? from.Directory, keep is { } days ? TimeSpan.FromDays(days) : null);

    private static void CheckDays(System.CommandLine.Parsing.OptionResult result)
    {
        if (result.Tokens is [var token] && !(int.TryParse(token.Value, out var given) && given is >= 1 and <= MaxDays))
        {
            result.AddError($"{result.Option.Name} is {token.Value}; it must be a whole number from 1 to {MaxDays}.");
        }
    }

    private static CertificateFolder Of(ParseResult parsed, Option<string> directory) => new(parsed.GetValue(directory)!);
}
