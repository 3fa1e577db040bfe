using System.Text.Json;
using Mesh.TypedServices;
using Mesh.Workflows;

namespace Mesh.Tests.Keys;

/// <summary>Intact values that cannot be read for a lack of memory.</summary>
public sealed class LackOfMemoryTests
{
    private static readonly AsyncLocal<bool> IsHeapFull = new();

    [Fact]
    public async Task State_MemoryRunsOutDuringTheLoad_IsLoadedByTheNextCall()
    {
        await using var rig = await DurableRig.StartAsync();
        await rig.Activate<LargeTotal>().Ask("add");
        var owner = rig.Activate<LargeTotal>();

        IsHeapFull.Value = true;
        await Assert.ThrowsAnyAsync<OutOfMemoryException>(() => owner.Ask("add"));
        IsHeapFull.Value = false;

        Assert.Equal("2", await owner.Ask("add"));
    }

    [Fact]
    public void RecordedValue_MemoryRunsOut_IsNotCalledUnreadable()
    {
        var values = new WorkflowValues(JsonSerializerOptions.Web);
        var recorded = values.Write(new LargeTotal());
        IsHeapFull.Value = true;

        var exception = Assert.Throws<WorkflowFaultException>(() => values.ReadChecked<LargeTotal>(recorded, "The result of", "sum"));

        Assert.Equal("out-of-memory", exception.ToError().Code);
    }

    [Fact]
    public void Argument_ConverterWrapsTheLackOfMemory_IsNotCalledInvalid() =>
        Assert.False(InvalidValue.Caused(new JsonException("wrapped", new InsufficientMemoryException())));

    internal sealed class LargeTotal : ICounted
    {
        public int Count { get; set => field = IsHeapFull.Value ? throw new InsufficientMemoryException() : value; }
    }
}
