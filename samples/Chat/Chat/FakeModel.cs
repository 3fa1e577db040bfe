using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace Chat;

/// <summary>A model that answers every question with 600 words in 60 seconds.</summary>
public class FakeModel(TimeProvider clock) : IChatClient
{
    private const int Tokens = 600;

    private static readonly string[] Words = "Each of these words travels as one event and none of them touches the database.".Split(' ');

    public virtual async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages,
        ChatOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100), clock);
        for (var token = 0; token < Tokens && await timer.WaitForNextTickAsync(cancellationToken); token++)
        {
            yield return new(ChatRole.Assistant, $"{Words[token % Words.Length]} ");
        }
    }

    public Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose() => GC.SuppressFinalize(this);
}
