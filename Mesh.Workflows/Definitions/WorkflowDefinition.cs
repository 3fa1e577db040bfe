using System.Collections.Frozen;
using System.Reflection;
using System.Text.RegularExpressions;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>All that is known of one workflow before any instance runs. Immutable.</summary>
internal sealed class WorkflowDefinition
{
    private readonly FrozenDictionary<Type, string> _signals;
    private readonly Regex? _retired;

    public WorkflowDefinition(WorkflowShape shape, ServiceContract contract, WorkflowSettings settings, int maxPayloadBytes)
    {
        (Shape, Contract, Settings, MaxPayloadBytes) = (shape, contract, settings, maxPayloadBytes);
        Values = new(contract.Json);
        Build = BuildId.Create(shape.Class);
        Run = typeof(WorkflowDefinition).GetMethod(nameof(RunAsync), BindingFlags.NonPublic | BindingFlags.Instance)!
            .MakeGenericMethod(shape.Input, shape.Result)
            .CreateDelegate<Func<object, IWorkflowContext, RawJson?, CancellationToken, Task<RawJson?>>>(this);
        _signals = shape.Signals.ToFrozenDictionary(
            signal => WorkflowShape.GetValueParameter(signal).ParameterType, signal => contract.Methods.Single(method => method.Info == signal).Name);

        var patterns = shape.Class.GetCustomAttributes<RetiredAttribute>().Select(attribute => attribute.Name)
            .Concat(settings.Retired.Where(entry => entry.Service == Service).Select(entry => entry.Name))
            .Select(name => string.Join(".*", name.Split('*').Select(Regex.Escape)))
            .ToArray();

        // A pattern matches an operation in any round of a loop, and everything within a loop of that name.
        _retired = patterns.Length == 0 ? null : new($@"(^|\]/)({string.Join('|', patterns)})($|\[\d+\]/)", RegexOptions.NonBacktracking);
    }

    public WorkflowShape Shape { get; }

    /// <summary>The contract as callers see it, without Mesh's own methods.</summary>
    public ServiceContract Contract { get; }

    public WorkflowSettings Settings { get; }

    /// <summary>The maximum size of the arguments of a call.</summary>
    public int MaxPayloadBytes { get; }

    public WorkflowValues Values { get; }

    /// <inheritdoc cref="BuildId"/>
    public string Build { get; }

    /// <summary>Calls the method of a workflow object with the recorded input, and serializes its result.</summary>
    public Func<object, IWorkflowContext, RawJson?, CancellationToken, Task<RawJson?>> Run { get; }

    public string Service => Contract.Name;

    /// <summary>Returns the name of the signal method that takes a type; null if there is none.</summary>
    public string? FindSignal(Type type) => _signals.GetValueOrDefault(type);

    /// <summary>Whether a stored method name is a signal's name, or one of its former names.</summary>
    public bool IsSignal(string? storedName, string? signal) =>
        storedName == signal || (storedName is not null && signal is not null && Contract.Find(storedName)?.Name == signal);

    public bool IsRetired(string name) => _retired?.IsMatch(name) == true;

    public bool Applies(WorkflowRule rule) => Settings.Applies(rule);

    private async Task<RawJson?> RunAsync<TInput, TResult>(object workflow, IWorkflowContext context, RawJson? input, CancellationToken cancellationToken)
    {
        var argument = Values.ReadChecked<TInput>(input, "The input of", Service);
        var result = await ((IWorkflowDefinition<TInput, TResult>)workflow).RunAsync(context, argument, cancellationToken).ConfigureAwait(true);
        return Values.WriteChecked(result, "The result of", Service);
    }
}
