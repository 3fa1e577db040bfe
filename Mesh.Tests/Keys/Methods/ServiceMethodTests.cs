using System.Text;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Tests.Support;

namespace Mesh.Tests.Keys;

public sealed class ServiceMethodTests
{
    private readonly Counter _counter = new();

    [Theory]
    [InlineData("count", 7, "7")]
    [InlineData("countLater", 7, "7")]
    [InlineData("reset", null, "")]
    public async Task InvokeThenSerialize_AnyMethod_MatchesCombinedCall(string name, int? expectedResult, string expectedJson)
    {
        var method = CreateMethod(name);

        var result = await method.InvokeAsync(_counter, [], default);
        var combined = await method.InvokeAndSerializeAsync(_counter, [], format: null, default);

        Assert.Equal(expectedResult, result);
        Assert.Equal(expectedJson, Encoding.UTF8.GetString(method.SerializeResult(result, format: null).Span));
        Assert.Equal(expectedJson, Encoding.UTF8.GetString(combined.Span));
    }

    [Fact]
    public void InvokeAndSerialize_ValueTypeResult_AllocatesOnlyWhatSerializingDoes()
    {
        var method = CreateMethod("count");
        object result = 7;

        var serializing = Allocations.Of(() => method.SerializeResult(result, format: null));
        var combined = Allocations.Of(() =>
        {
            var call = method.InvokeAndSerializeAsync(_counter, [], format: null, default);
            Assert.True(call.IsCompletedSuccessfully);
        });

        Assert.Equal(serializing, combined);
    }

    private static ServiceMethod CreateMethod(string name) =>
        ServiceMethod.Create(ServiceClass.Read(BuiltInFeatures.All, typeof(ICounter), typeof(Counter)).Class!.Contract.Find(name)!);

    [MeshService("counter")]
    public interface ICounter
    {
        ValueTask<int> Count();

        Task<int> CountLater();

        ValueTask Reset();
    }

    internal sealed class Counter : ICounter
    {
        public ValueTask<int> Count() => new(7);

        public async Task<int> CountLater()
        {
            await Task.Yield();
            return 7;
        }

        public ValueTask Reset() => default;
    }
}
