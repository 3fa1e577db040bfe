using System.Collections.Frozen;
using System.Reflection;
using System.Text.RegularExpressions;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>All that is known of one workflow before any instance runs. Immutable.</summary>
internal sealed class WorkflowDefinition
{
    private readonly FrozenDictionary<Type, (string Name, Type? Result)> _signals;
    private readonly FrozenDictionary<string, string> _signalsByMethod;
    private readonly string[] _droppedSignals;
    private readonly Regex? _retired;
    private readonly Regex? _retiredBySetting;

    public WorkflowDefinition(WorkflowShape shape, ServiceContract contract, WorkflowSettings settings, int maxPayloadBytes)
    {
        (Shape, Contract, Settings, MaxPayloadBytes) = (shape, contract, settings, maxPayloadBytes);
        Values = new(contract.Json);
        StartMethods = StartingMethods.FindNames(shape, contract);
        Build = BuildId.Create(shape.Class);
        Run = typeof(WorkflowDefinition).GetMethod(nameof(RunAsync), BindingFlags.NonPublic | BindingFlags.Instance)!
            .MakeGenericMethod(shape.Input, shape.Result)
            .CreateDelegate<Func<object, IWorkflowContext, RawJson?, CancellationToken, Task<RawJson?>>>(this);
        var signals = shape.Signals
            .Select(signal => (Method: signal, contract.Methods.Single(method => method.Info == signal.Info).Name))
            .OrderBy(signal => signal.Method.Start is not null)
            .ToArray();
        _signals = signals.DistinctBy(signal => signal.Method.Value)
            .ToFrozenDictionary(signal => signal.Method.Value, signal => (signal.Name, signal.Method.Result));
        _signalsByMethod = signals.ToFrozenDictionary(signal => signal.Name, signal => _signals[signal.Method.Value].Name);
        _droppedSignals =
        [
            .. signals.Where(signal => signal.Method is { Restarts: true, DropsUnreceived: true })
                .Select(signal => _signalsByMethod[signal.Name]),
        ];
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

    /// <inheritdoc cref="StartingMethods.FindNames"/>
    public IReadOnlyList<string> StartMethods { get; }

    /// <inheritdoc cref="BuildId"/>
    public string Build { get; }

    /// <summary>Calls the method of a workflow object with the recorded input, and serializes its result.</summary>
    public Func<object, IWorkflowContext, RawJson?, CancellationToken, Task<RawJson?>> Run { get; }

    public string Service => Contract.Name;

    /// <summary>Returns the name of the signal or the request that takes a type; null if there is none.</summary>
    public string? FindSignal(Type type) => _signals.GetValueOrDefault(type).Name;

    /// <summary>Returns the result of the request that takes a type; null if there is no such request.</summary>
    public Type? FindRequestResult(Type type) => _signals.GetValueOrDefault(type).Result;

    /// <summary>Returns the name of the signal that a method delivers; null if the method is one of Mesh's own.</summary>
    public string? FindSignalOfMethod(string method) =>
        Contract.Find(method) is { } found ? _signalsByMethod.GetValueOrDefault(found.Name) : null;

    /// <summary>Whether a stored method name is a signal's name, or one of its former names.</summary>
    public bool IsSignal(string? storedName, string? signal) =>
        storedName == signal || (storedName is not null && signal is not null && FindSignalOfMethod(storedName) == signal);

    /// <summary>Whether a signal that a run has not received must not start the next run.</summary>
    public bool DropsUnreceived(string storedName) => Array.Exists(_droppedSignals, signal => IsSignal(storedName, signal));

    public bool IsRetired(string name) => IsRetiredInCode(name) || _retiredBySetting?.IsMatch(name) == true;

    /// <summary>Whether the code knows of an operation. One that only the setting retires comes from newer code.</summary>
    public bool IsRetiredInCode(string name) => _retired?.IsMatch(name) == true;

    public Safeguards Safeguards => Settings.Safeguards;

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
