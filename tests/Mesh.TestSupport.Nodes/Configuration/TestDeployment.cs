using System.Collections.Immutable;
using System.Net;
using System.Text.RegularExpressions;
using Mesh.Configuration;

namespace Mesh.Tests.Support;

/// <summary>Reads a configuration as on a machine called <c>box</c> with the addresses 127.0.0.1 and 10.0.0.1.</summary>
internal static partial class TestDeployment
{
    /// <summary>The machine.</summary>
    internal static NodeEnvironment Box { get; } = new(
        "box",
        address => IPAddress.IsLoopback(address) || address.ToString() == "10.0.0.1");

    internal static MeshOptions Options(string hocon, params (string Name, string? Value)[] environment)
    {
        var (options, faults) = Read(hocon, environment);
        Assert.Empty(faults);
        return options!;
    }

    internal static string[] Faults(string hocon, params (string Name, string? Value)[] environment)
    {
        var (options, faults) = Read(hocon, environment);
        Assert.Null(options);
        return [.. faults.Select(WithoutOrigin)];
    }

    /// <summary>Returns a fault without the file and line, or the variable, that its value comes from.</summary>
    internal static string WithoutOrigin(string fault) => Origin().Replace(fault, ".");

    [GeneratedRegex(""" \((?:[^()]*, line [0-9]+|variable [A-Z_]+)\)\.\z""")]
    private static partial Regex Origin();

    internal static (MeshOptions? Options, ImmutableArray<string> Faults) Read(
        string hocon,
        params (string Name, string? Value)[] environment) => Read(hocon, Box, environment);

    internal static (MeshOptions? Options, ImmutableArray<string> Faults) Read(
        string hocon, NodeEnvironment machine, (string Name, string? Value)[] environment)
    {
        var variables = Variables(environment);
        var (config, faults) = MeshConfig.Load([new HoconSource("node.conf", hocon)], variables);
        return config is null ? (null, faults) : MeshOptionsReader.Read(config, variables, machine);
    }

    internal static Func<string, string?> Variables(params (string Name, string? Value)[] environment) =>
        name => environment.FirstOrDefault(variable => variable.Name == name).Value;
}
