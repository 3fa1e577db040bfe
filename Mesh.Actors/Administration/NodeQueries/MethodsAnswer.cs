using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.TypedServices;

namespace Mesh.Administration;

/// <summary>Asks a node for the methods of a typed service that it offers.</summary>
/// <param name="Service">The service.</param>
internal sealed record MethodsQuery(string Service);

/// <summary>The methods of the node's version of the service.</summary>
/// <param name="Methods">Sorted by name; empty if the node offers no typed service of that name.</param>
internal sealed record MethodsAnswer(ImmutableArray<MethodSummary> Methods)
{
    /// <summary>The methods.</summary>
    public ImmutableArray<MethodSummary> Methods { get; } = JsonGuard.List(Methods);

    /// <summary>Answers for a node.</summary>
    /// <param name="services">Its services.</param>
    /// <param name="question">The question.</param>
    /// <param name="json">How JSON has the types of their contracts.</param>
    public static MethodsAnswer Of(ServiceHosts services, MethodsQuery question, JsonSerializerOptions json) => new(
        services.All.FirstOrDefault(host => host.Definition.Name == question.Service)?.Definition.Type is { } host
            && ServiceClass.FindContract(host, json) is { } contract
                ? [.. contract.Methods.Select(MethodSummary.Of)]
                : []);

    /// <summary>Finds a method by one of its names, in any case; null for none.</summary>
    public MethodSummary? Find(string name) =>
        Methods.FirstOrDefault(method => method.Names.Contains(name, StringComparer.OrdinalIgnoreCase));
}

/// <summary>What a program without the contract has to know of a method.</summary>
/// <param name="Names">All names that it answers to; the first is the one to show.</param>
/// <param name="Parameters">The names of its parameters.</param>
/// <param name="IsReadOnly">Whether it changes nothing.</param>
/// <param name="IsStream">Whether it returns a stream.</param>
internal sealed record MethodSummary(ImmutableArray<string> Names, ImmutableArray<string> Parameters, bool IsReadOnly, bool IsStream)
{
    /// <summary>All names of the method.</summary>
    public ImmutableArray<string> Names { get; } = JsonGuard.List(Names);

    /// <summary>The names of the parameters.</summary>
    public ImmutableArray<string> Parameters { get; } = JsonGuard.List(Parameters);

    public static MethodSummary Of(ContractMethod method) =>
        new(method.Names, [.. method.Parameters.Select(parameter => parameter.Name)], method.IsReadOnly, method.IsStream);
}
