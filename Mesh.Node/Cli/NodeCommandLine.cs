using System.CommandLine;
using System.CommandLine.Parsing;
using Mesh.Storage.Postgres;

namespace Mesh.Node.Cli;

/// <summary>The options of <c>Mesh.Node</c>, parsed into <see cref="NodeArguments"/>.</summary>
internal sealed class NodeCommandLine
{
    private readonly Option<int> _nodes = new("--nodes")
    {
        Description = $"Run this many nodes in one process, 1 to {NodeArguments.MaxNodes}: node1, node2, ... on ports ten apart,"
            + " gateways and pbm one apart; the first three are the voters.",
        HelpName = "N",
        DefaultValueFactory = _ => 1,
    };

    private readonly Option<string[]> _files = new("--config")
    {
        Description = "A HOCON file; may be given more than once, and a later one wins. Default: hocon/node.conf.",
        HelpName = "FILE",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<bool> _check = new("--check-config")
    {
        Description = "Say every fault of the configuration and of its services at once and exit 78, or what it comes to and exit 0.",
    };

    private readonly Option<Uri?> _health = new("--health")
    {
        Description = "Ask a running node whether it is ready; exit 0 or 1. Default: the gateway that the configuration names.",
        HelpName = "URL",
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = HealthUrl,
    };

    private readonly Option<bool> _schema = new("--state-schema")
    {
        Description =
            "Print the SQL that makes or updates Mesh's tables in PostgreSQL, for databases in which nodes may not do so themselves.",
    };

    private readonly Option<string?> _export = new("--state-export")
    {
        Description = "Write all that the store of typed services holds to a new file, while no node uses it.",
        HelpName = "FILE",
    };

    private readonly Option<string?> _import = new("--state-import")
    {
        Description = "Store what --state-export or `pbm state export` has written, in an empty store.",
        HelpName = "FILE",
    };

    internal NodeCommandLine(Func<NodeArguments, Task<int>> run)
    {
        _nodes.Validators.Add(NodesInRange);
        _import.Validators.Add(result => NotWith(_export, result));
        _import.Validators.Add(result => NotWith(_check, result));
        Root = new RootCommand("Runs one node of a Mesh cluster, or a few of them to try things with.")
        {
            _nodes, _files, _check, _health, _schema, _export, _import,
        };
        Root.SetAction(result => result.GetValue(_schema) ? PrintSchemaAsync(result) : run(Read(result)));
    }

    internal RootCommand Root { get; }

    internal NodeArguments Read(ParseResult result) => new(
        result.GetValue(_nodes),
        [.. result.GetValue(_files) ?? []],
        result.GetValue(_check),
        result.GetResult(_health) is not null,
        result.GetValue(_health))
    {
        Transfer = result.GetValue(_export) is { } export ? new(IsImport: false, export)
            : result.GetValue(_import) is { } import ? new(IsImport: true, import)
            : null,
    };

    private static async Task<int> PrintSchemaAsync(ParseResult result)
    {
        await result.InvocationConfiguration.Output.WriteLineAsync(PostgresSchema.Script());
        return ExitCode.Stopped;
    }

    private static Uri? HealthUrl(ArgumentResult result)
    {
        if (result.Tokens is not [var token])
        {
            return null;
        }

        if (Uri.TryCreate(token.Value, UriKind.Absolute, out var url)
            && (url.Scheme == Uri.UriSchemeHttp || url.Scheme == Uri.UriSchemeHttps))
        {
            return url;
        }

        result.AddError($"--health is {token.Value}; it must be an http:// or https:// URL.");
        return null;
    }

    private static void NotWith(Option other, OptionResult result)
    {
        if (result.GetResult(other) is { Implicit: false })
        {
            result.AddError($"{other.Name} and {result.Option.Name} are both given; one of them is wanted.");
        }
    }

    private void NodesInRange(OptionResult result)
    {
        if (result.Errors.Any() || result.Tokens is not [var token])
        {
            return;
        }

        if (!int.TryParse(token.Value, out var nodes) || nodes is < 1 or > NodeArguments.MaxNodes)
        {
            result.AddError($"--nodes is {token.Value}; it must be a whole number from 1 to {NodeArguments.MaxNodes}.");
        }
    }
}
