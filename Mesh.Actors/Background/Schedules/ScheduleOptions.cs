using Mesh.Contracts;

namespace Mesh;

/// <summary>Optional settings of a schedule.</summary>
public sealed class ScheduleOptions
{
    private readonly List<Func<ContextTypes, RequestContext?, RequestContext>> _values = [];

    /// <summary>Whether an occurrence starts a run while the last run has not ended. By default, Mesh skips that occurrence.</summary>
    /// <remarks>
    /// A job has ended when its message is done or parked, and any abandoned attempt has returned.
    /// A workflow has ended when its instance is neither running nor blocked.
    /// </remarks>
    public bool AllowOverlap { get; set; }

    /// <summary>Adds a value, such as a tenant, to the request context of each run. A schedule has no caller who could supply it.</summary>
    /// <typeparam name="T">A type that was added with <c>AddContext</c>.</typeparam>
    /// <param name="value">The value.</param>
    public ScheduleOptions WithContext<T>(T value)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(value);
        _values.Add((types, context) => types.Get<T>().AddTo(context, value));
        return this;
    }

    /// <exception cref="InvalidOperationException">A type is not registered.</exception>
    /// <exception cref="ArgumentException">The context is too large.</exception>
    internal RequestContext? CreateContext(ContextTypes types) => _values.Aggregate((RequestContext?)null, (context, add) => add(types, context));
}
