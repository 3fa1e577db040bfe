namespace Mesh.Background;

/// <summary>Decides how many suspects run on a node at the same time. Pure.</summary>
/// <remarks>
/// Most crashes are not caused by a message, so the window doubles with each round of suspects that ends (a slow start). Each suspect that
/// is running in another crash must run alone afterward, so a large window grows only by an eighth in each round.
/// </remarks>
internal static class SuspectRules
{
    /// <summary>The first window. With a window of one, a single slow method would delay all suspects.</summary>
    public const int FirstWindow = 8;

    private const int LastDoubledWindow = 128;
    private const int RunsPerExtraPlace = 8;

    /// <summary>Returns how many suspects may run together, after a number of suspects have ended without a crash.</summary>
    public static long GetWindow(long endedRuns)
    {
        var window = FirstWindow + endedRuns;
        return window <= LastDoubledWindow ? window : LastDoubledWindow + ((window - LastDoubledWindow) / RunsPerExtraPlace);
    }

    /// <summary>Returns whether one more suspect may start in addition to the suspects that have started.</summary>
    public static bool HasCapacity(MailStep step, SuspectCounts started, long endedRuns) =>
        started.Alone == 0 && started.Together < (step == MailStep.RunAlone ? 1 : GetWindow(endedRuns));

    /// <summary>Returns the kind of suspect that starts next; null if none can start.</summary>
    /// <remarks>The two kinds exclude each other. When nothing runs, the kind for which more keys wait goes first.</remarks>
    public static MailStep? ChooseNext(SuspectCounts waiting, SuspectCounts started, long endedRuns)
    {
        if (waiting.Total == 0)
        {
            return null;
        }

        var isTogether = waiting.Together > 0 && (started.Together > 0 || waiting.Together >= waiting.Alone);
        var step = isTogether ? MailStep.RunAsSuspect : MailStep.RunAlone;
        return HasCapacity(step, started, endedRuns) ? step : null;
    }
}

/// <summary>A number of suspects of each kind.</summary>
/// <param name="Together">The suspects with the step <see cref="MailStep.RunAsSuspect"/>.</param>
/// <param name="Alone">The suspects with the step <see cref="MailStep.RunAlone"/>.</param>
internal readonly record struct SuspectCounts(int Together, int Alone)
{
    public int Total => Together + Alone;

    public SuspectCounts Add(MailStep step, int count) =>
        step == MailStep.RunAlone ? new(Together, Alone + count) : new(Together + count, Alone);
}
