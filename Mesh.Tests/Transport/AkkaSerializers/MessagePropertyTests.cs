using CsCheck;
using Mesh.Membership;
using Mesh.Serialization;
using Mesh.Tests.Support;

namespace Mesh.Tests.Transport;

/// <summary>Messages of the control plane arrive as they were sent, whatever they contain.</summary>
public sealed class MessagePropertyTests
{
    private readonly MeshSerializer _serializer = TestUpstreams.CreateSerializer();

    [Fact]
    public void ARequest() => MessageValues.Request.Seeded().Sample(request =>
    {
        var read = Again(request);
        Assert.Equal((request.Service, request.Key, request.Options), (read.Service, read.Key, read.Options));
        Assert.Equal(request.Payload.ToArray(), read.Payload.ToArray());
    });

    [Fact]
    public void AResult() => MessageValues.Result.Seeded().Sample(result =>
    {
        var read = Assert.IsType<RequestResult>(Again((object)result));
        Assert.Equal(result with { Payload = default }, read with { Payload = default });
        Assert.Equal(result.Payload.ToArray(), read.Payload.ToArray());
    });

    [Fact]
    public void AWordOfForming() =>
        MessageValues.Formation.Seeded().Sample(message => Assert.Equivalent(message, Again<BootstrapMessage>(message), strict: true));

    [Fact]
    public void AnInquiry() => MessageValues.Inquiry.Seeded().Sample(query =>
    {
        var read = Again(query);
        Assert.Equal((query.Kind, query.Timeout), (read.Kind, read.Timeout));
        Assert.Equal(query.Body.ToArray(), read.Body.ToArray());
    });

    [Fact]
    public void AnAnswer() => MessageValues.Answer.Seeded().Sample(answer =>
    {
        var read = Again(answer);
        Assert.Equal(answer.End, read.End);
        Assert.Equal(answer.Body.ToArray(), read.Body.ToArray());
    });

    [Fact]
    public void AnEntryOfUpstreams() => MessageValues.Upstream.Seeded().Sample(entry => Assert.Equal(entry, Again(entry)));

    private T Again<T>(T message)
        where T : class
    {
        var read = _serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message));
        Assert.IsType(message.GetType(), read);
        return (T)read;
    }
}
