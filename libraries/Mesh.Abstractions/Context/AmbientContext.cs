namespace Mesh.Contracts;

/// <summary>Makes a request context current for the code that runs for one call.</summary>
/// <remarks>
/// The context flows like any <see cref="AsyncLocal{T}"/>, also into background work that the call starts. It ends with the call, so that
/// such work never acts for a caller who happened to start it.
/// </remarks>
internal sealed class AmbientContext
{
    private static readonly AsyncLocal<AmbientContext?> Flow = new();

    private volatile RequestContext? _context;

    private AmbientContext(RequestContext context) => _context = context;

    /// <summary>The context of the current call; null if there is none.</summary>
    public static RequestContext? Current => Flow.Value?._context;

    /// <summary>Makes a context current. Call this from an async method, which keeps the change from its own caller.</summary>
    public static AmbientContext? Begin(RequestContext? context) => context is null ? null : Flow.Value = new(context);

    /// <summary>Makes a context current while a synchronous action runs.</summary>
    public static void Run(RequestContext? context, Action action)
    {
        var previous = Flow.Value;
        var running = Begin(context);
        try
        {
            action();
        }
        finally
        {
            running?.End();
            Flow.Value = previous;
        }
    }

    /// <summary>Leaves the calling async method without a context.</summary>
    public static void Hide() => Flow.Value = null;

    /// <summary>Makes this context current again, for another request of the same call.</summary>
    public void Resume() => Flow.Value = this;

    public void End() => _context = null;
}
