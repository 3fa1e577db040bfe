using System.Reflection;

namespace Mesh.Workflows;

/// <summary>A method that a workflow's contract declares: a signal, or a request if it has a result.</summary>
internal sealed record SignalMethod(MethodInfo Info)
{
    /// <summary>Null unless the method also starts the instance.</summary>
    public StartsInstanceAttribute? Start { get; } = Info.GetCustomAttribute<StartsInstanceAttribute>();

    /// <summary>Whether the method can replace an instance that has ended.</summary>
    public bool Restarts => Start is { Restart: not WorkflowRestart.Never };

    /// <summary>Whether a value that a run has not received must not start the next run.</summary>
    public bool DropsUnreceived => Start is { IfUnreceived: UnreceivedSignalAction.Drop };

    /// <summary>The parameters without the cancellation token.</summary>
    public ParameterInfo[] Parameters { get; } =
        [.. Info.GetParameters().Where(parameter => parameter.ParameterType != typeof(CancellationToken))];

    /// <summary>The type by which the workflow receives the signal.</summary>
    public Type Value => Parameters[^1].ParameterType;

    /// <summary>The result of a request; null for a signal.</summary>
    public Type? Result => Info.ReturnType.GenericTypeArguments.FirstOrDefault();
}
