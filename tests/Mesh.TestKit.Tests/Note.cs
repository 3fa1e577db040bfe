using System.Text;

namespace Mesh.TestKit.Tests;

/// <summary>Keeps the last payload of its key, and saves it when it is deactivated.</summary>
internal sealed class Note(Store store) : KeyedActor
{
    private string _key = "";
    private string _text = "";

    protected override ValueTask OnActivate(ActivationContext context, CancellationToken cancellation)
    {
        (_key, _text) = (context.Key, store.Saved.GetValueOrDefault(context.Key, ""));
        return default;
    }

    protected override ValueTask OnDeactivate(DeactivationReason reason, CancellationToken cancellation)
    {
        store.Saved[_key] = _text;
        return default;
    }

    protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellation)
    {
        _text = request.Payload.IsEmpty ? _text : Encoding.UTF8.GetString(request.Payload.Span);
        return new(Reply.With(Encoding.UTF8.GetBytes(_text)));
    }
}
