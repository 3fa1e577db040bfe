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
    private readonly Regex? _retiredBySetting;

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
        _retired = CreatePattern(shape.Class.GetCustomAttributes<RetiredAttribute>().Select(attribute => attribute.Name));
        _retiredBySetting = CreatePattern(settings.Retired.Where(entry => entry.Service == Service).Select(entry => entry.Name));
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

    public bool IsRetired(string name) => IsRetiredInCode(name) || _retiredBySetting?.IsMatch(name) == true;

    /// <summary>Whether the code knows of an operation. One that only the setting retires comes from newer code.</summary>
    public bool IsRetiredInCode(string name) => _retired?.IsMatch(name) == true;

    public bool Applies(WorkflowRule rule) => Settings.Applies(rule);

    /// <summary>A name matches an operation in any round of a loop, and everything within a loop of that name.</summary>
    private static Regex? CreatePattern(IEnumerable<string> names)
    {
        var patterns = string.Join('|', names.Select(name => string.Join(".*", name.Split('*').Select(Regex.Escape))));
        return patterns.Length == 0 ? null : new($@"(^|\]/)({patterns})($|\[\d+\]/)", RegexOptions.NonBacktracking);
    }

    private async Task<RawJson?> RunAsync<TInput, TResult>(object workflow, IWorkflowContext context, RawJson? input, CancellationToken cancellationToken)
    {
        var argument = Values.ReadChecked<TInput>(input, "The input of", Service);
        var result = await ((IWorkflowDefinition<TInput, TResult>)workflow).RunAsync(context, argument, cancellationToken).ConfigureAwait(true);
        return Values.WriteChecked(result, "The result of", Service);
    }
}
