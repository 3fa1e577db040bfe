using System.Reflection;
using System.Reflection.Emit;

namespace Mesh.Workflows.Tests;

/// <summary>The counters are those of Microsoft.CodeCoverage 18.12. <c>.ci/suites/races</c> checks Coverlet.</summary>
public sealed class CoverageCounterTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void ReadAll_WithACounterOfMicrosoftsCollector_SkipsTheCounter(bool isStatic)
    {
        var module = AssemblyBuilder.DefineDynamicAssembly(new("Covered"), AssemblyBuilderAccess.Run).DefineDynamicModule("Covered");
        var type = module.DefineType("Microsoft.CodeCoverage.Instrumentation.Static.Tracker.Template");
        var code = type.DefineMethod("Run", MethodAttributes.Public | MethodAttributes.Static).GetILGenerator();
        code.Emit(OpCodes.Nop);
        if (isStatic)
        {
            code.Emit(OpCodes.Ldsfld, type.DefineField("Begin", typeof(nint), FieldAttributes.Static));
            code.Emit(OpCodes.Ldc_I4, 300);
            code.Emit(OpCodes.Add);
        }
        else
        {
            code.Emit(OpCodes.Ldc_I8, 300L);
        }

        code.Emit(OpCodes.Ldc_I4_1);
        code.Emit(OpCodes.Stind_I1);
        code.Emit(OpCodes.Ret);

        var instructions = Instruction.ReadAll(type.CreateType().GetMethod("Run")!);

        Assert.Equal(["nop", "ret"], instructions.Select(instruction => instruction.Code.Name));
    }
}
