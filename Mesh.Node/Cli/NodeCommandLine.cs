using System.CommandLine;
using System.CommandLine.Parsing;
using Mesh.Hosting;
using Mesh.Storage.Postgres;

namespace Mesh.Node.Cli;

/// <summary>The options of <c>Mesh.Node</c>, parsed into <see cref="NodeArguments"/>.</summary>
internal sealed class NodeCommandLine
{
    private readonly Option<int> _nodes = new("--nodes")
    {
        Description =
            $"Run N nodes in one process, from 1 to {NodeArguments.MaxNodes}. The nodes are named node1, node2, and so on. "
            + "Their cluster ports are 10 apart, and their gateway and pbm ports are 1 apart. The first three nodes are the voters.",
        HelpName = "N",
        DefaultValueFactory = _ => 1,
    };

    private readonly Option<string[]> _files = new("--config")
    {
        Description =
            "A HOCON configuration file. You can repeat this option; later files override earlier files. Default: hocon/node.conf.",
        HelpName = "FILE",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<bool> _check = new("--check-config")
    {
        Description =
            "Validate the configuration and its services. Print all errors and exit with code 78, or print a summary and exit with code 0.",
    };

    private readonly Option<Uri?> _health = new("--health")
    {
        Description =
            "Check whether a running node is ready. Exit with code 0 if it is, and with code 1 otherwise. "
            + "Default: the gateway in the configuration.",
        HelpName = "URL",
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = HealthUrl,
    };

    private readonly Option<bool> _schema = new("--state-schema")
    {
        Description =
            "Print the SQL that creates or updates Mesh's tables in PostgreSQL. Use it if nodes lack the permission to change the schema.",
    };

    private readonly Option<string?> _export = new("--state-export")
    {
        Description = "Export the whole state store to a new file. Stop all nodes that use the store first.",
        HelpName = "FILE",
    };

    private readonly Option<string?> _import = new("--state-import")
    {
        Description = "Import a file from --state-export or `pbm state export` into an empty store.",
        HelpName = "FILE",
    };

    private readonly Option<bool> _checkData = new(StoredDataCheck.Option)
    {
        Description = "List the stored values that the services would refuse, and exit. Only reads the store.",
    };

    internal NodeCommandLine(Func<NodeArguments, Task<int>> run)
    {
        _nodes.Validators.Add(NodesInRange);
        _import.Validators.Add(result => NotWith(_export, result));
        _import.Validators.Add(result => NotWith(_check, result));
        _checkData.Validators.Add(result => NotWith(_import, result));
        _checkData.Validators.Add(result => NotWith(_export, result));
        Root = new RootCommand("Runs one node of a Mesh cluster, or several nodes for local experiments.")
        {
            _nodes, _files, _check, _health, _schema, _export, _import, _checkData,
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
        CheckStoredData = result.GetValue(_checkData),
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
        if (!result.Implicit && result.GetResult(other) is { Implicit: false })
        {
            result.AddError($"{other.Name} and {result.Option.Name} cannot be used together.");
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
