using System.Text;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>Keeps the messages of a service that a test creates with <c>new</c>. It refuses what a node refuses.</summary>
public sealed class FakeMessages : IMessages
{
    /// <summary>As much as a node takes by default: <c>mesh.requests.max-payload</c>.</summary>
    internal const int MaxBytes = 1024 * 1024;

    private readonly RequestMessages _messages;

    /// <summary>Creates the messages of a request, which has sent none.</summary>
    public FakeMessages()
        : this(ContractJson.Options)
    {
    }

    /// <summary>Creates the messages of a request, for contracts whose types need more than the default JSON.</summary>
    /// <param name="configureJson">What the nodes give to <see cref="MeshBuilder.ConfigureJson"/>.</param>
    public FakeMessages(Action<JsonSerializerOptions> configureJson)
        : this(ContractJson.With(configureJson))
    {
    }

    private FakeMessages(JsonSerializerOptions json) =>
        _messages = new(new RequestAccess(isReadOnly: false), MaxBytes, static _ => null, json);

    /// <summary>What was sent, in its order.</summary>
    public IReadOnlyList<SentMessage> Sent =>
        [.. _messages.TakeAll()
            .Select(sent => new SentMessage(sent.To.Service, sent.To.Key, sent.Method, Encoding.UTF8.GetString(sent.Body)))];

    /// <inheritdoc/>
    public IMailbox<T> To<T>(string key)
        where T : class => _messages.To<T>(key);

    /// <summary>Returns what was sent, one line for each message: <c>account/ben deposit {"cents":100}</c>.</summary>
    public override string ToString() => string.Join('\n', Sent);
}

/// <summary>A message that a service has sent.</summary>
/// <param name="Service">The name of the service that gets it.</param>
/// <param name="Key">The key that gets it.</param>
/// <param name="Method">The method that it calls, by its name in the contract.</param>
/// <param name="Arguments">The arguments as a JSON object.</param>
public sealed record SentMessage(string Service, string Key, string Method, string Arguments)
{
    /// <summary>Returns for example <c>account/ben deposit {"cents":100}</c>.</summary>
    public override string ToString() => $"{Service}/{Key} {Method} {Arguments}";
}
