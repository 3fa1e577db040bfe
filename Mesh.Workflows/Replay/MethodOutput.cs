namespace Mesh.Workflows;

/// <summary>What a method gives its callers without an entry in the history: its view, and its answers to requests.</summary>
/// <param name="instance">The instance at the start of the replay.</param>
internal sealed class MethodOutput(Instance instance)
{
    private readonly RawJson? _storedView = instance.View;
    private readonly HashSet<string>? _storedRequests = instance.Requests?.Select(request => request.Id).ToHashSet();
    private List<RequestAnswer>? _answers;

    /// <summary>The view that the method has set last; null if it has set none.</summary>
    public RawJson? View { get; set; }

    /// <summary>The size of the answers for the next commit.</summary>
    public long AnswerBytes { get; private set; }

    /// <summary>
    /// Called when a replay skips the finished rounds of a loop, which may have set a later view than the code before them.
    /// </summary>
    public void RestoreView() => View = _storedView ?? View;

    /// <summary>Adds an answer to the next commit, unless a replay repeats an answer that has been stored.</summary>
    public void Answer(RequestAnswer answer, bool isReplaying)
    {
        if (!isReplaying || _storedRequests?.Contains(answer.Id) == true)
        {
            (_answers ??= []).Add(answer);
            AnswerBytes += answer.Outcome.Bytes;
        }
    }

    public IReadOnlyList<RequestAnswer> TakeAnswers()
    {
        var answers = _answers;
        (_answers, AnswerBytes) = (null, 0);
        return answers ?? (IReadOnlyList<RequestAnswer>)[];
    }
}
