namespace Mesh.Workflows;

/// <summary>What a method gives its callers without an entry in the history: its view, and its answers to requests.</summary>
/// <param name="instance">The instance at the start of the replay.</param>
internal sealed class MethodOutput(Instance instance)
{
    private readonly HashSet<string>? _storedRequests = instance.Requests?.Select(request => request.Id).ToHashSet();
    private List<RequestAnswer>? _answers;

    /// <summary>The view that the method has set last; null if it has set none.</summary>
    public RawJson? View { get; private set; }

    /// <summary>Grows whenever the view is set, so that a loop can tell whether a replay needs the view of its rounds.</summary>
    public long ViewVersion { get; private set; }

    /// <summary>The size of the answers for the next commit.</summary>
    public long AnswerBytes { get; private set; }

    public void SetView(RawJson? view)
    {
        View = view;
        ViewVersion++;
    }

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
